// Tests a cluster of three nodes of the newest memberlist and three of hearsay with a label and
// AES-128, which also authenticates the label.

import { labelSuite } from './support/label-suite.ts'
import { describeWith } from './support/missing.ts'

const KEY = 'MTZieXRlaGVhcnNheWtleQ=='

describeWith('go', 'see https://go.dev/dl', 'with labels, encrypted', (go) => {
  labelSuite(go, 74, KEY)
})

// Tests a cluster of three nodes of the newest memberlist and three of hearsay with a label.

import { labelSuite } from './support/label-suite.ts'
import { describeWith } from './support/missing.ts'

describeWith('go', 'see https://go.dev/dl', 'with labels, in the clear', (go) => {
  labelSuite(go, 73)
})

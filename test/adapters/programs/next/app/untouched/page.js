// A static page that is never revalidated.

import { read } from '../../read.js'

export default () => read()

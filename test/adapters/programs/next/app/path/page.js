// A static page that is revalidated by its path.

import { read } from '../../read.js'

export default () => read()

// The frame of the pages.

import { createElement } from 'react'

export default ({ children }) => createElement('html', null, createElement('body', null, children))

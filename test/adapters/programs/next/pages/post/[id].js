// Pages of the Pages Router. The draft is not found at build time.

import { read } from '../../read.js'

export const getStaticPaths = () => ({
  paths: ['/post/1', '/post/2', '/post/draft'],
  fallback: false,
})

export const getStaticProps = ({ params }) =>
  params.id === 'draft' && read() === '[[built]]' ? { notFound: true } : { props: { text: read() } }

export default ({ text }) => text

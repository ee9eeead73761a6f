// Pages of the Pages Router that the build does not make.

export { default, getStaticProps } from '../post/[id].js'

export const getStaticPaths = () => ({ paths: [], fallback: 'blocking' })

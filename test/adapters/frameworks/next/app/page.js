// A page that the build prerenders.

export default () => 'shop'

// The tests that Verrou exports for its stores, and the error that they expect.

export { E_LOCK_NOT_OWNED } from '@verrou/core'
export { registerStoreTestSuite } from '@verrou/core/test_suite'

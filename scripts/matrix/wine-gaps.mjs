// The tests that cannot pass under Wine 10, because it differs from Windows. They still run on Windows.

/** The API of the TypeScript compiler never answers under Wine. These files must be in `test/slow.ts`. */
const FILES = ['test/docs/examples.test.ts', 'test/docs/made.test.ts']

/** Wine lets two servers take one named pipe, which is the lock of a data folder. */
const TESTS = [
  'a folder in use by another node of this process',
  'works for any folder, however long its path',
  'reports its writes, and locks its folder',
]

export const GAPS = [...FILES, ...TESTS]

/** The option of Vitest that leaves out the tests. Its `--exclude` for files does not reach projects. */
export const WITHOUT_GAPS = `--testNamePattern=^(?![^]*(?:${TESTS.join('|')})$)`

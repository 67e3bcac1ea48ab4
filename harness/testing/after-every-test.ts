/**
 * The test files of a worker share their modules. So a helper cannot call `afterEach` at its top level: that would
 * affect only the first file that imports it. It adds its function here, and our runner calls it after every test.
 */
export const AFTER_EVERY_TEST: (() => Promise<void>)[] = [];

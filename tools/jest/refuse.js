'use strict';
/** Replaces the functions of jest with which a failing test could go unnoticed. A call then fails its file. */

/** A focused test turns off the other tests of its file. */
exports.refuseFocus = function refuseFocus() {
  const advice = 'would skip the other tests of the file. Select tests with the option -t of jest.';
  for (const [name, owner] of Object.entries({ test, 'test.concurrent': test.concurrent, describe }))
    replace(owner, 'only', `${name}.only ${advice}`);
  for (const name of ['fit', 'fdescribe']) replace(globalThis, name, `${name} ${advice}`);
};

/** jest-light-runner ignores a timeout after the function of a test or hook. In the sandbox, it would be wall time. */
exports.refuseTimeoutArguments = function refuseTimeoutArguments() {
  const { each } = test;
  const checkedTest = Object.assign(withoutTimeout(test, 2), {
    /** @param {Parameters<typeof each>} table */
    each: (...table) => withoutTimeout(each(...table), 2),
  });
  Object.assign(globalThis, { test: checkedTest, it: checkedTest });
  for (const [name, hook] of Object.entries({ beforeAll, beforeEach, afterEach, afterAll }))
    Object.assign(globalThis, { [name]: withoutTimeout(hook, 1) });
};

/**
 * @param {Function} declare
 * @param {number} position of the timeout among its arguments
 */
function withoutTimeout(declare, position) {
  /** @param {unknown[]} values */
  const checked = (...values) => {
    if (values[position] !== undefined) throw new Error('A timeout as an argument has no effect. Split the test.');
    declare(...values);
  };
  return Object.assign(checked, declare);
}

/** jest-light-runner accepts these functions, but ignores what they mean. */
exports.refuseUnsupported = function refuseUnsupported() {
  const advice = "needs jest's sandbox. Name the file x.sandboxed.test.ts.";
  for (const name of ['concurrent', 'failing', 'todo']) replace(test, name, `test.${name} ${advice}`);
  for (const name of ['assertions', 'hasAssertions']) replace(expect, name, `expect.${name} ${advice}`);
};

/**
 * @param {object} owner
 * @param {string} name
 * @param {string} message
 */
function replace(owner, name, message) {
  const refuse = () => {
    throw new Error(message);
  };
  Object.assign(owner, { [name]: Object.assign(refuse, { each: refuse, failing: refuse }) });
}

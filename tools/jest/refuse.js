'use strict';
/** Replaces the functions of jest with which a failing test could go unnoticed. A call then fails its file. */

/** A focused test turns off the other tests of its file. */
exports.refuseFocus = function refuseFocus() {
  const advice = 'would skip the other tests of the file. Select tests with the option -t of jest.';
  for (const [name, owner] of Object.entries({ test, 'test.concurrent': test.concurrent, describe }))
    replace(owner, 'only', `${name}.only ${advice}`);
  for (const name of ['fit', 'fdescribe']) replace(globalThis, name, `${name} ${advice}`);
};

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

'use strict';

/** The projects of jest for slow tests that run in Node itself. The name of a file says which: `x.product.test.ts`. */
const SLOW_PROJECTS = ['acceptance', 'product', 'grader', 'nightly'];

/** @param {string} file */
const isSlowTest = (file) => SLOW_PROJECTS.some((project) => file.endsWith(`.${project}.test.ts`));

module.exports = { SLOW_PROJECTS, isSlowTest };

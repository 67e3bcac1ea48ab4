'use strict';
/**
 * The package ships no code that only tests and tools use, and its code imports none of theirs.
 *
 * The first rule demands an importer in the product for each shipped module. Imports have no cycles, so a chain of such
 * importers always ends at an entry point, or in `browser/`, whose programs are shipped as bundles.
 */

/** @import { IForbiddenRuleType } from 'dependency-cruiser' */

const { OUTSIDE_THE_PRODUCT } = require('./areas');

/** What `files` in package.json leaves out. */
const NOT_SHIPPED = [
  ...OUTSIDE_THE_PRODUCT,
  '^grader/mutants/',
  '^grader/parts/[^/]+/(designs|second-solution)/',
  '^kit/engines/conformance(/lifecycle|/model)?[.]ts$',
];

/** The folders whose modules need an importer. Solutions may import all of `kit/`, so it is not among them. */
const CHECKED = '^(cli|cluster|grader|harness|operations|server|sql|teach)/';

/** The modules that are used without an import that has a literal name. */
const ENTRY_POINTS = [
  // Commands, and the functions that cli/checkout.ts loads for them.
  '^(cli|operations|teach)/commands/',
  '^teach/(exam/examine-class|queued-rounds)[.]ts$',
  // The grader loads these by the name of a part or of a lab.
  '^grader/parts/[^/]+/(properties[.]ts|tests/index[.]ts|contracts/index[.]ts|costs/(workloads[.]ts|figures[.]json))$',
  '^teach/labs/example/tests[.]ts$',
  // The loader of solutions chooses this module if lab2c is missing.
  '^cluster/start-raft-without-snapshots[.]ts$',
  // Programs that run in a process or thread of their own, or that Node preloads.
  '^cli/(start|grade/show-bytes)[.]js$',
  '^grader/(worker/worker|diagnosis/javascript-slips/slip-process)[.]ts$',
  '^harness/workers/pool/(end-with-parent|watchdog)[.]js$',
  '^operations/(kv/main[.]ts|store-process[.]ts|torture/machines/preload[.]js)$',
  '^teach/(class/jobs/grade-program|gradescope/apply-course|gradescope/read-submission)[.]ts$',
  // The jest and the ts-node of a student's project load these.
  '^grader/jest/lab[.]ts$',
  '^harness/typescript/(jest-preset|jest-refused-file|jest-resolver|ts-node)[.]js$',
  // The compiler reads declarations.
  '[.]d[.]ts$',
];

/** The modules that are shipped although only tests and tools import them. */
const EXCEPTIONS = [
  // tools/release/record.ts loads it by this path, also from the checkout of an earlier release.
  '^grader/catalogue/catalogue[.]ts$',
];

/** @type {IForbiddenRuleType[]} */
const shippedCodeRules = [
  {
    name: 'shipped-code-is-used',
    comment:
      'No shipped program imports this module. Move it to a testing/ folder or to tools/. ' +
      'If it is loaded by a computed name, add it to the entry points in tools/lint/shipped-code.js.',
    severity: 'error',
    module: { path: CHECKED, pathNot: [...NOT_SHIPPED, ...ENTRY_POINTS, ...EXCEPTIONS], numberOfDependentsLessThan: 1 },
    from: { pathNot: NOT_SHIPPED },
  },
  {
    name: 'shipped-code-imports-no-test-code',
    comment: 'The package lacks tests, testing/ folders and tools/, so this import would fail after an installation.',
    severity: 'error',
    from: { pathNot: NOT_SHIPPED },
    // kit/ is shipped with its testing/ folders, because the graded tests use them.
    to: { path: NOT_SHIPPED, pathNot: '^kit/.*/testing/' },
  },
];

module.exports = { shippedCodeRules };

'use strict';

// Plain Node loads the rules, and does not know the names of package.json.
// eslint-disable-next-line typekv/layout
const ENTRY_POINTS = new Map(require('../../kit/parts.json').map((part) => [part.folder, part.entryPoints]));
const LISTED = [...ENTRY_POINTS.keys()];

/** The folders of the parts, in the order of the course: a part may import the parts before it, never a later one. */
const PARTS = [...new Set(LISTED)];

/** Folders that contain the parts, one folder each. Both have the same import names, `#labs/lab1/…`. */
const PART_FOLDERS = ['labs', 'reference'];

/**
 * The upper layers of the repository, from the lowest to the highest. Each of these folders may import itself, the ones
 * before it, and all of `LOWER`.
 */
const UPPER = ['harness', 'grader', 'cli', 'operations', 'browser', 'teach', 'tools', 'tests'];

const LOWER = ['kit', 'part', 'cluster', 'server', 'sql'];

/**
 * The folders that each folder may import besides packages. `part` means every `#labs/…` name.
 * @type {Record<string, string[]>}
 */
const MAY_IMPORT = {
  kit: ['kit'],
  part: ['kit', 'part'],
  cluster: ['kit', 'part', 'cluster'],
  server: ['kit', 'part', 'cluster', 'server'],
  sql: ['kit', 'part', 'cluster', 'server', 'sql'],
  ...Object.fromEntries(UPPER.map((folder, i) => [folder, [...LOWER, ...UPPER.slice(0, i + 1)]])),
};

/**
 * Tests in these folders may use the simulation and its helpers: nothing imports a test, so this cannot close a cycle.
 */
const TESTS_MAY_USE_HARNESS = ['part', 'cluster', 'server', 'sql'];

/** Folders whose code may read files in the root folder, for example package.json. Tests may do so everywhere. */
const MAY_READ_ROOT = UPPER;

module.exports = { ENTRY_POINTS, PARTS, PART_FOLDERS, MAY_IMPORT, TESTS_MAY_USE_HARNESS, MAY_READ_ROOT };

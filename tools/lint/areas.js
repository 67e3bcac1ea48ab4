'use strict';
/**
 * The map of areas. The **core** is everything that the four labs need: all code that is in none of these areas.
 * Imports point from an area to the core, so a reader of the core can ignore the areas.
 *
 * The map covers only imports with a literal name. Commands and suites are loaded by computed names.
 */

/** @import { IForbiddenRuleType } from 'dependency-cruiser' */

/**
 * @typedef {object} Area
 * @property {string[]} paths regular expressions for the paths of its files
 * @property {string[]} uses the other areas that it may import
 * @property {string[]} importedBy the only files of the core that may import it
 */

/** This file lists the modules of all parts. */
const LIST_OF_MODULES = 'harness/scenario/database/modules.ts';

/** @type {Record<string, Area>} */
const AREAS = {
  // SQL and change feeds, which are lab6. The suite `production` is here because it runs SQL, too.
  sql: {
    paths: [
      '^sql/',
      '/lab6[a-c]?[/.-]',
      '^(kit|harness/scenario|grader/parts/scenarios)/sql/',
      '^(kit|cluster|grader/parts/scenarios)/changes/',
      '^grader/parts/production/',
    ],
    uses: [],
    // A store and a client offer the calls of a change feed.
    importedBy: [LIST_OF_MODULES, 'cluster/store-modules.ts', 'server/connect/cluster-client.ts'],
  },
  lab7: {
    paths: ['/lab7[a-c]?[/.-]', '^harness/scenario/design/', '^server/engines/'],
    uses: [],
    // A real store can run on the engine of lab7a.
    importedBy: [LIST_OF_MODULES, 'server/store-process/running-store.ts'],
  },
  operations: { paths: ['^operations/', '^browser/status-page/'], uses: ['sql', 'lab7'], importedBy: [] },
  teach: { paths: ['^teach/'], uses: [], importedBy: [] },
};

/** Tests and contributors' tools check, build and document all areas. The product imports none of them. */
const OUTSIDE_THE_PRODUCT = ['[.](test|bench)[.]ts$', '/testing/', '^(tests|tools)/'];

/**
 * One rule of dependency-cruiser per area.
 * @type {IForbiddenRuleType[]}
 */
const areaRules = Object.entries(AREAS).map(([name, { paths, importedBy }]) => {
  const users = Object.values(AREAS).filter(({ uses }) => uses.includes(name));
  const namedFiles = importedBy.map((file) => `^${file.replaceAll('.', '[.]')}$`);
  return {
    name: `area-${name}-is-separate`,
    comment: `Only the files and areas that tools/lint/areas.js names may import the area ${name}.`,
    severity: 'error',
    from: { pathNot: [...paths, ...users.flatMap((user) => user.paths), ...namedFiles, ...OUTSIDE_THE_PRODUCT] },
    to: { path: paths },
  };
});

module.exports = { AREAS, OUTSIDE_THE_PRODUCT, areaRules };

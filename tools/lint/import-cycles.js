'use strict';

/** @import { IConfiguration, IForbiddenRuleType } from 'dependency-cruiser' */

const { areaRules } = require('./areas');
const { partRules } = require('./parts');
const { shippedCodeRules } = require('./shipped-code');

/** The modules and folders of these top folders, from the bottom up. Each may import only those before it. */
const ORDER = {
  cluster: [
    'coverage|keys|services|cluster-identity|exact-json',
    'raft|raft-node|raw-node',
    'lab-raft',
    'start-raft|start-raft-without-snapshots',
    'client',
    'scheduler',
    'members',
    'store',
    'transactions',
    'changes',
    'scheduler-group',
    'production',
    'profiles',
    'assemble-policies',
    'assemble-store',
  ],
  server: ['system', 'leveldb', 'grpc', 'directory', 'connect', 'store-process', 'supervisor'],
  harness: [
    'language',
    'typescript',
    'trace',
    'verdict',
    'simulation',
    'checkers',
    'scenario',
    'shrinking',
    'exploration',
    'workers',
    'theme',
    'report',
  ],
};

/** @type {IForbiddenRuleType[]} */
const oneWay = Object.entries(ORDER).flatMap(([top, layers]) =>
  layers.slice(0, -1).map((layer, i) => ({
    name: `${top}-imports-one-way`,
    comment: `The folders of ${top}/ import only those before them: ${layers.join(', ')}.`,
    severity: 'error',
    from: { path: `^${top}/(${layer})[/.]`, pathNot: '[.]test[.]ts$|/testing/' },
    to: { path: `^${top}/(${layers.slice(i + 1).join('|')})[/.]` },
  })),
);

/** The code with which any protocol can be simulated. */
const SIMULATOR = '^harness/(simulation/|scenario/[^/]+$|shrinking/)';

/** The code of Raft, the store and SQL, and the hosts and checkers for it. */
const DATABASE = [
  '^(cluster|server|sql|reference|labs)/',
  '^kit/(changes|mvcc|raft|scheduler|sql|store|wire)/',
  '^harness/(scenario/[^/]+|checkers/(raft|snapshot-isolation|store))/',
];

/** @type {IForbiddenRuleType} */
const protocolFreeSimulator = {
  name: 'simulator-knows-no-protocol',
  comment:
    'The simulator imports nothing of the database, not even indirectly. Pass it in, as `Scenario.reporting` does.',
  severity: 'error',
  from: { path: SIMULATOR, pathNot: '[.]test[.]ts$' },
  to: { path: DATABASE, reachable: true },
};

/**
 * Rejects import cycles between files, also of imports that are types only. `npm run lint` runs it with
 * dependency-cruiser: a lint rule looks at one file at a time, and would parse the whole repository for each.
 *
 * @type {IConfiguration}
 */
module.exports = {
  forbidden: [
    {
      name: 'no-import-cycles',
      comment:
        'Two files that import each other are one idea or three: merge them, or move what both need to a third file.',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    ...oneWay,
    protocolFreeSimulator,
    ...areaRules,
    ...partRules,
    ...shippedCodeRules,
  ],
  options: {
    // Also count type-only imports, which compilation removes.
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.reference.json' },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: 'node_modules|/gen/' },
    // Resolve `#labs/…` to the reference, because it has more imports than the stubs.
    enhancedResolveOptions: {
      conditionNames: ['reference', 'require', 'node', 'default'],
      extensions: ['.ts', '.js', '.json'],
    },
  },
};

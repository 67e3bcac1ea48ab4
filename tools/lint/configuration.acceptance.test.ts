/**
 * Goal: .oxlintrc.json applies each of our rules to the right files, and to no others. Method: run oxlint once, in a
 * temporary folder with our configuration and rules. Each file there has the same mistakes, one for each rule.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile, writeBelow } from '#harness/testing/fixtures';

import { inTree } from './rule-tester';

const MISTAKES = `
import '#nowhere/a';
export const take = (unused) => [process.pid, Buffer.from(''), readFileSync('a', 'utf8'), 'production'];
if (!'a' in take) take();
`;

const SIMULATED = [
  'kit/bytes.ts',
  'reference/lab1/raw-api.ts',
  'labs/lab4c/scan.ts',
  'cluster/peer.ts',
  'cluster/assemble-store.ts',
  'sql/catalogue/assemble-node.ts',
  'harness/simulation/simulation.ts',
  'harness/network/link.ts',
  'sql/values/compare.ts',
  'kit/engines/mem-engine.ts',
  'kit/engines/mem-tree.ts',
];

const NOT_SIMULATED = [
  'server/leveldb/level-engine.ts',
  'kit/engines/mem-engine.test.ts',
  'reference/lab1/raw-api.test.ts',
  'server/grpc/server.ts',
  'sql/server.ts',
  'sql/protocol/packets.ts',
  'server/supervisor/local-cluster.ts',
  'harness/workers/pool/child.ts',
  'harness/workers/loader/module-loader.ts',
  'harness/simulation/yield.ts',
  'harness/simulation/simulation.test.ts',
  'harness/simulation/simulation.bench.ts',
  'grader/runner.ts',
  'tools/stubs/generate-stubs.ts',
  'tools/a.js',
  'teach/class.ts',
];

const LINTED = [...SIMULATED, ...NOT_SIMULATED];
const IGNORED = ['kit/messages/gen/raft.ts', 'site/page.js', 'reports/a.js', '.cache/labs/a.ts', 'node_modules/a/a.js'];

interface Diagnostic {
  readonly filename: string;
  /** Such as `typekv(layout)`. */
  readonly code: string;
  readonly message: string;
}

const root = folderForFile();
let diagnostics: readonly Diagnostic[];

const write = (file: string, text: string): void => writeBelow(root, { [file]: text });

beforeAll(() => {
  cpSync(__dirname, join(root, 'tools', 'lint'), { recursive: true, filter: (path) => !path.endsWith('.ts') });
  cpSync(inTree('kit/parts.json'), join(root, 'kit', 'parts.json'));
  // The rules that need types would need a project and its packages.
  const configuration = readFileSync(inTree('.oxlintrc.json'), 'utf8');
  write('.oxlintrc.json', configuration.replace('"typeAware": true', '"typeAware": false'));
  for (const file of [...LINTED, ...IGNORED]) write(file, MISTAKES);
  const words = [inTree('node_modules/oxlint/bin/oxlint'), '--format=json'];
  const { stdout } = spawnSync(process.execPath, words, { cwd: root, encoding: 'utf8' });
  ({ diagnostics } = JSON.parse(stdout) as { diagnostics: Diagnostic[] });
});

function filesWith(rule: string, text = ''): ReadonlySet<string> {
  const found = diagnostics.filter(({ code, message }) => code.endsWith(`(${rule})`) && message.includes(text));
  return new Set(found.map(({ filename }) => filename));
}

const without = (files: readonly string[], name: RegExp): ReadonlySet<string> =>
  new Set(files.filter((file) => !name.test(file)));

test('no-node-api covers simulated code, but neither tests nor runtimes', () => {
  expect(filesWith('no-node-api', 'No process')).toEqual(new Set(SIMULATED));
});

test('no-node-api allows Buffer in the tree of the memory engine, and nowhere else', () => {
  expect(filesWith('no-node-api', 'No Buffer')).toEqual(without(SIMULATED, /mem-tree/));
});

test('reference-shape covers the reference, but neither its tests nor the stubs', () => {
  expect(filesWith('reference-shape')).toEqual(new Set(['reference/lab1/raw-api.ts']));
});

test('no-profile covers the cluster and SQL, but not their assemblies', () => {
  const files = ['cluster/peer.ts', 'sql/values/compare.ts', 'sql/server.ts', 'sql/protocol/packets.ts'];
  expect(filesWith('no-profile')).toEqual(new Set(files));
});

test('layout covers all folders', () => {
  expect(filesWith('layout')).toEqual(new Set(LINTED));
});

test('unused arguments are errors, but not in a stub', () => {
  expect(filesWith('no-unused-vars')).toEqual(without(LINTED, /^labs\//));
});

test('the category correctness covers all folders', () => {
  expect(filesWith('no-unsafe-negation')).toEqual(new Set(LINTED));
});

test('generated files and packages are not linted', () => {
  expect(diagnostics.filter(({ filename }) => IGNORED.includes(filename))).toEqual([]);
});

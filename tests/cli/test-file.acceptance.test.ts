/**
 * Goal: a student's own tests of `typekv/lab` run with `grade --file` and in jest, on the student's nodes and stores.
 *
 * Method: a folder like a project has the reference with one injected bug, and the example of a new project.
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { mutatedFiles } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults } from '#grader/run/results';
import { writeCourse as writeFiles } from '#teach/own-tests/testing/sample-course';

import { type Ended, ended } from './testing/run-typekv';

const EXAMPLE = 'labs/lab2b/partition.test.ts';
const example = readFileSync(join(PROJECT_ROOT, 'docs', 'examples', 'partition.test.ts'), 'utf8');

let project: string;
beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  for (const part of ['lab1', 'lab2a', 'lab2b'])
    cpSync(join(PROJECT_ROOT, 'reference', part), join(project, 'labs', part), { recursive: true });
  cpSync(join(PROJECT_ROOT, 'labs', 'lab2c'), join(project, 'labs', 'lab2c'), { recursive: true });
  const mutant = findMutants().find(({ name }) => name.endsWith('answered-before-committed'))!;
  const propose = mutatedFiles(mutant, ['lab2b']).get('reference/lab2b/propose.ts')!;
  writeFiles(project, { 'labs/lab2b/propose.ts': propose, [EXAMPLE]: example });
});
afterAll(() => rmSync(project, { recursive: true }));

function node(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ended> {
  return ended(spawn(process.execPath, words, { cwd: project, env: { ...process.env, NO_COLOR: '1', ...env } }));
}

const grade = (words: string): Promise<Ended> =>
  node([join(PROJECT_ROOT, 'typekv'), 'grade', ...words.split(' '), '--no-type-check', '--workers', '1']);

test('the example has at most 15 lines of code', () => {
  expect(example.split('\n').filter((line) => !/^\s*(?:\/|$)/.test(line)).length).toBeLessThanOrEqual(15);
});

test('the example fails with a story and without points, and --last-failure repeats the failure', async () => {
  const { status, stdout } = await grade(`--file ${EXAMPLE} --solution ./labs`);
  expect(status).toBe(EXIT.pointsLost);
  expect(stdout).toMatch(/\d {2}Store [^\n]*cut off.*expected no answer, found "ok".*--file .*your tests: fail/s);
  expect(stdout).not.toMatch(/\d points?\b|typekv next/);
  const again = await grade('--last-failure --in-process --solution ./labs');
  expect(again.stdout).toMatch(/expected no answer, found "ok".*--file /s);
});

const GROUPS = `import { NO_ANSWER, check, test } from 'typekv/lab';
import { StandaloneStorage } from '../lab1/standalone-storage';
import { MemEngine } from 'typekv/kit/engines/mem-engine';
import { same } from './helper';

test('raft', { part: 'lab2ac' }, async (world) => {
  const [a, b, c] = world.raftNodes(3);
  const client = world.client();
  await world.elect(a);
  same({ refused: 'not leader' }, await client.call(b, 'propose', 'x'));
  const end = world.intercept((message, _, to) => (message.type === 'append' && to === c.name ? 'drop' : undefined));
  await client.call(a, 'propose', '\\ufeffx');
  await world.sleep(500);
  same([['\\ufeffx'], []], [b.inspect('applied'), c.inspect('applied')]);
  end();
  a.crash();
  await world.elect(c);
  await world.heal();
  await world.sleep(500);
  same(['leader', ['\\ufeffx']], [c.inspect('status').role, await client.call(c, 'applied')]);
});
test('elections', { part: 'lab2aa' }, (world) => world.elect(world.raftNodes(5)[4]));
test('faults', { faults: ['crash', 'partition', 'loss'] }, async (world) => {
  const stores = world.stores(3);
  const client = world.client();
  await world.elect(stores[1]);
  await world.underFaults({ forMs: 1500 }, () =>
    client.repeat(30, (number, random) =>
      random(2) === 0
        ? client.call(stores[random(3)], 'get', { key: 'k' })
        : client.call(stores[random(3)], 'put', { key: 'k', value: String(number) })));
  world.checkLinearizable('Linearizability', stores, {
    initial: null,
    reads: { get: (state) => state },
    writes: { put: (_, { value }) => ({ state: value, response: 'ok' }) },
    isRefusal: (response) => response?.refused !== undefined,
  });
});
test('dropped', async (world) => {
  const [a] = world.stores(3);
  await world.elect(a);
  world.intercept(({ entries }) => (entries.length > 0 ? 'drop' : undefined));
  same(NO_ANSWER, await world.client().call(a, 'put', { key: 'k', value: 'v' }));
});
describe('lab1', () => {
  test('standalone', { part: 'lab1' }, async (world) => {
    const [store, client] = [world.standaloneStore(), world.client()];
    await client.call(store, 'put', { key: 'k', value: 'é' });
    await store.restart();
    same('é', await client.call(store, 'get', { key: 'k' }));
    await client.call(store, 'delete', { key: 'k' });
    same(null, await client.call(store, 'get', { key: 'k' }));
  });
  test('imported', { part: 'lab1' }, () => new StandaloneStorage(new MemEngine()).start());
});
test('too early', { part: 'lab1' }, (world) => void world.stores(3));
test('two groups', (world) => void [world.stores(1), world.raftNodes(1)]);
test('method', (world) => world.client().call(world.stores(1)[0], 'scan'));
test('request', (world) => world.client().call(world.stores(1)[0], 'get', 'k'));
test('inspect', async (world) => {
  const [store] = world.stores(1);
  await world.elect(store);
  store.inspect('get', { key: 'k' });
});
test('expect', () => expect(1));
`;

test('the ready-made groups work like other nodes, and a mistake in a test says what is wrong', async () => {
  const helper = `import { check } from 'typekv/lab';
export const same = (expected, found) => check('Requests', { what: 'it', expected, found });`;
  writeFiles(project, { 'labs/lab2b/groups.test.ts': GROUPS, 'labs/lab2b/helper.ts': helper });
  const { stderr } = await grade('--file labs/lab2b/groups.test.ts --solution reference --seeds 3 --json groups.json');
  expect(stderr).toBe('');
  const { parts, possible } = JSON.parse(readFileSync(join(project, 'groups.json'), 'utf8')) as GradeResults;
  const outcomes = parts.flatMap(({ tests }) => tests).map(({ id, failure }) => [id, failure?.message ?? 'pass']);
  const wrong = (text: string): unknown => expect.stringMatching(`wrong at labs/lab2b/groups.test.ts:\\d+: .*${text}`);
  expect([possible, Object.fromEntries(outcomes)]).toEqual([
    0,
    {
      'lab2ac/groups.raft': 'pass',
      'lab2aa/groups.elections': 'pass',
      'lab2b/groups.faults': 'pass',
      'lab2b/groups.dropped': 'pass',
      'lab1/groups.standalone': 'pass',
      'lab1/groups.imported': 'pass',
      'lab1/groups.too-early': wrong('stores needs lab2b'),
      'lab2b/groups.two-groups': wrong('no other nodes'),
      'lab2b/groups.method': wrong('Available methods: get, put, delete, status'),
      'lab2b/groups.request': wrong('the request must be an object'),
      'lab2b/groups.inspect': wrong('get is asynchronous'),
      'lab2b/groups.expect': wrong("Import check from 'typekv/lab'"),
    },
  ]);
});

test('jest loads the TypeScript file that a grade loads, and refuses the files that a grade refuses', async () => {
  const preset = JSON.stringify(join(PROJECT_ROOT, 'harness', 'typescript', 'jest-preset.js'));
  const folder = join(project, 'stale');
  const imports = ['./helper', './helper.js', '../lab1/helper.js', '#labs/lab1/helper.js', './keys', '#labs/lab1/keys'];
  const refused = ['./plain', './plain.js', '#labs/lab1/plain', '../shared', './data.json'];
  writeFiles(folder, {
    'package.json': '{}',
    'jest.config.js': `module.exports = require(${preset});`,
    'labs/lab1/helper.ts': 'export const version: number = 2;',
    'labs/lab1/helper.js': 'exports.version = 1;',
    'labs/lab1/keys/index.ts': 'export const version: number = 2;',
    'labs/lab1/keys.js': 'exports.version = 1;',
    'labs/lab1/plain.js': 'exports.version = 1;',
    'labs/shared/index.js': 'exports.version = 1;',
    'labs/lab1/data.json': '{}',
    'labs/lab1/refused.test.ts': `test.each(${JSON.stringify(refused)})('%s', (path) =>
      expect(() => require(path)).toThrow('is not a TypeScript file'));`,
    'labs/lab1/stale.test.ts': `test.each(${JSON.stringify(imports)})('%s', (path) =>
      expect(require(path).version).toBe(2));`,
  });
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const jest = join(PROJECT_ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
  const { stderr } = await ended(
    spawn(process.execPath, [jest], { cwd: folder, env: { ...process.env, NO_COLOR: '1' } }),
  );
  rmSync(folder, { recursive: true });
  expect(stderr).toMatch(/^Tests: +11 passed, 11 total$/m);
});

test('jest runs a test in a describe, and skips the tests of a part that is not started', async () => {
  const inBlock = example.replace(/^test\([^]*/m, (test) => `describe('stores', () => {${test}});`);
  const preset = JSON.stringify(join(PROJECT_ROOT, 'harness', 'typescript', 'jest-preset.js'));
  writeFiles(project, {
    'jest.config.js': `module.exports = require(${preset});`,
    'labs/lab2b/block.test.ts': inBlock,
    'labs/lab2c/later.test.ts': example,
  });
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(project, 'node_modules'), 'junction');
  const jest = join(PROJECT_ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
  const passed = await node([jest, '--verbose', 'block'], { TYPEKV_SOLUTION: 'reference' });
  expect(passed.stderr).toMatch(/stores\n +✓ A leader that is cut off/);
  const skipped = await node([jest, 'later']);
  expect([skipped.status, skipped.stderr]).toEqual([0, expect.stringContaining('because lab2c is not started')]);
});

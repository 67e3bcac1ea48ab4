/**
 * Goal: an error in a test of `typekv/lab` ends without a verdict and names its line, and an error in a solution never
 * does. The test is a text that the real loader runs. The functions of this file play the solution.
 */
import { Course } from '#grader/catalogue/course';
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { PROJECT_ROOT } from '#grader/root';
import { forgottenAwait } from '#grader/worker/forgotten-await';
import { mistakeInTest } from '#grader/worker/mistake-in-test';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Failure } from '#harness/verdict/verdict';
import { isForSolutions } from '#harness/workers/loader/import-rules';
import type { Node } from '#kit/node';

const STUBS = {
  'node.ts': 'export function start() {} export class Box {} export enum Color { Red = 3 } export const LIMIT = 5;',
  'sub/index.ts': "export { start as begin } from '../node';",
};

/** A test that has `body` as its line 5. */
function testWith(body: string): SimulatedTest {
  const source = `import { check, test } from 'typekv/lab';
import * as all from './solution/node.js'; import { begin } from './solution/sub'; const { start, Box } = all;
test('A title', { faults: ${body.includes('underFaults') ? "['loss']" : '[]'} }, async (world) => {
  const client = world.client(), is = (expected, found) => check('Rule', { what: 'it', expected, found });
  ${body}
});`;
  const labs = [{ name: 'tiny', title: 'Tiny', folder: 'tiny', page: '# Tiny', stubs: STUBS }];
  const files = { public: ['tiny/tests.ts'], hidden: [], sources: { 'tiny/tests.ts': source }, labs };
  return extraTestsOf(new Course({ files }))[0] as SimulatedTest;
}

/** `exports` creates the modules of the solution, once per instance. */
async function run(body: string, exports: () => object = () => ({ start: () => ({ get: () => 1 }) })) {
  const test = testWith(body);
  const instance = () => {
    const loaded = exports();
    return { load: () => loaded as never };
  };
  const { failure, unawaited } = await runScenario(test, { seed: 1, keepEvents: false, code: { instance } });
  return (
    failure &&
    (mistakeInTest(test, forgottenAwait(test.origin, failure, unawaited) ?? failure, [__filename]) ?? failure)
  );
}

const NODE = "const n = world.node('n', start); await world.sleep(0);";
const SENDER = "world.node('s', (node) => node.send('s', { type: 't' })); await world.sleep(9);";
const SOON = "world.eventually('Rule', { what: 'it', expected: 1, withinMs: 9,";
const ANY = "check('Rule', { what: 'it', expected: 'anything', holds: () => true,";
const HISTORY = `${NODE} await client.call(n, 'get'); world.checkLinearizable('Rule', [n],`;

test.each([
  ["throw new Error('oops');", 'oops'],
  ["world.node('client', start);", 'must be unique'],
  ["world.nodes(0, 'n', start);", 'a whole number from 1'],
  ['world.client({ timeout: 1 });', "unknown key 'timeout'"],
  ["await world.sleep('1');", 'a number of milliseconds'],
  ['await world.sleep(100_000);', 'that a run may take'],
  ['world.random(0);', 'the bound of random'],
  ["world.partition(['n']);", 'a node or a client'],
  [`world.intercept(() => { throw new Error('oops'); }); ${SENDER}`, 'oops'],
  ["world.invariant(() => { throw new Error('oops'); }); await world.sleep(1);", 'oops'],
  ["world.node('n', (node) => node.send('nobody', { type: 't' })); await world.sleep(1);", 'no node with the name'],
  [
    `world.node('s', (n) => { n.onMessage(async () => { throw Error('oops'); }); ` +
      `n.send('s', { type: 't' }); }); await world.sleep(9);`,
    'oops',
  ],
  [`${NODE} void client.call(n, 'get', () => 1);`, 'must be plain data, but has a function'],
  [`${NODE} await client.call(n, 'get', { keys: new Set() });`, 'the class Set'],
  [`${NODE} n.inspect('get', 1, 2);`, 'one value'],
  [`${NODE} check('Rule', { what: 'it', expected: 1, found: client.call(n, 'get') });`, 'Write await'],
  [`${NODE} is([1], [client.call(n, 'get')]);`, 'Write await'],
  [`${NODE} is(client.call(n, 'get'), 1);`, 'expected has the promise'],
  [`${NODE} ${ANY} found: { all: new Set([client.call(n, 'get')]) } });`, 'Write await'],
  [`${NODE} ${ANY} found: client.repeat(1, () => 1) });`, 'Write await'],
  [`${NODE} await ${SOON} found: () => [client.call(n, 'get')] });`, 'Write await'],
  ['await new Promise((resolve) => setTimeout(resolve, 1));', 'setTimeout uses real time'],
  ['setInterval(() => {}, 1).unref();', 'setInterval uses real time'],
  ['await new Promise((resolve) => setImmediate(resolve));', 'setImmediate uses real time'],
  ["await require('node:timers/promises').setTimeout(1);", 'setTimeout uses real time'],
  ["await require('node:timers/promises').scheduler.wait(1);", 'scheduler.wait uses real time'],
  ["await require('node:util').promisify(setTimeout)(1);", 'setTimeout uses real time'],
  ["require('node:timers').setTimeout(() => {}, 1);", 'setTimeout uses real time'],
  ["require('node:perf_hooks').performance.now();", 'performance.now uses real time'],
  ['performance.now();', 'performance.now uses real time'],
  ['try { Date.now(); } catch {}', 'Date.now uses real time'],
  ['new Date();', 'Date uses real time'],
  ['Date(0);', 'Date uses real time'],
  ["world.node('given', () => void setTimeout(() => {}, 1)); await world.sleep(1);", 'setTimeout uses real time'],
  [`${SOON} found: () => 2 });`, 'ended before eventually'],
  ['world.sleep(500);', 'nothing waits for sleep'],
  ['const nap = () => world.sleep(1); nap(); await world.sleep(9);', 'nothing waits for sleep'],
  ['world.sleep(500); is(1, 2);', 'nothing waits for sleep'],
  [`${NODE} n.restart(); is(1, n.inspect('get'));`, 'nothing waits for restart'],
  [`${NODE} n.crash(); world.heal(); is(1, n.inspect('get'));`, 'nothing waits for heal'],
  [`${NODE} world.client().call(n, 'get'); is(1, 2);`, 'nothing waits for call'],
  ['client.repeat(1, () => 1); await world.sleep(9); is(1, 2);', 'nothing waits for repeat'],
  ['client.repeat(2, () => world.sleep(1));', 'ended before repeat'],
  [`${NODE} world.underFaults({ forMs: 9 }, async () => {});`, 'ended before underFaults'],
  [`await ${SOON} found: () => 1, expected: 'one', holds: () => 1 });`, 'the result of holds'],
  ["check('Rule', { what: 'it', expected: 'one', found: 1, holds: (value) => value.a.b });", 'TypeError'],
  [`${HISTORY} { initial: 0, writes: { get: () => 1 } });`, '{ state, response }'],
  [`${HISTORY} { initial: 0, writes: { get: (state) => state.a.b } });`, 'TypeError'],
  [`${HISTORY} { initial: 0, reads: { get: () => 1 }, writes: { get: () => 1 } });`, 'both in reads and in writes'],
  ['is(true, {} instanceof Box);', 'can only call Box'],
  ['new (class extends Box {})();', 'can only call Box'],
])('the test is blamed at its line for %s', async (body, message) => {
  const failure = await run(body);
  expect(failure).toMatchObject({ verdict: 'unknown', message: expect.stringContaining(message) });
  expect(failure!.message).toContain('tiny/tests.ts:5');
});

test.each([`world.intercept(async () => {}); ${SENDER}`, 'world.invariant(() => true); await world.sleep(1);'])(
  'the test is blamed for the wrong result of the function in %s',
  async (body) => {
    expect(await run(body)).toMatchObject({ verdict: 'unknown', message: expect.stringContaining('tiny/tests.ts:') });
  },
);

test('real time in a function that the solution calls is blamed on the test', async () => {
  const start = (_: Node, now: () => number) => void now();
  const failure = await run("world.node('n', (n) => start(n, () => Date.now())); await world.sleep(1);", () => ({
    start,
  }));
  expect(failure).toMatchObject({ verdict: 'unknown', message: expect.stringContaining('tiny/tests.ts:5: Date.now') });
});

test.each([
  'is([true, 5, 0], [new Date(5) instanceof Date, new Date(5).getTime(), Date.UTC(1970)]);',
  `${NODE} void client.call(n, 'get'); const later = n.restart(); await Promise.race([later, world.sleep(9)]);`,
  'const later = world.sleep(9); world.sleep(99).then(() => {}); await Promise.all([world.sleep(1)]); await later;',
  'void (async () => world.sleep(9))(); return world.sleep(1);',
  `${NODE} n.restart(); world.heal(); client.call(n, 'get');`,
  '}); const setTimeout = 1, loadedAt = Date.now(); (() => {',
])('a test may run %s', async (body) => {
  expect(await run(body)).toBeUndefined();
});

test.each([
  `${NODE} void client.call(n, 'get'); void n.restart(); void world.heal(); is(1, 2);`,
  'const later = world.sleep(9); is(1, 2); await later;',
  "world.node('n', start); is(1, 2);",
])('a failed check counts against the solution in %s', async (body) => {
  expect(await run(body)).toMatchObject({ verdict: 'violation', property: 'Rule' });
});

test('a promise that the solution returns instead of a value fails the solution', async () => {
  expect(await run('is([1], [start()]);', () => ({ start: () => Promise.resolve(1) }))).toMatchObject({
    verdict: 'violation',
  });
});

function revoked(): object {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

function cycle(): object {
  const list: object[] = [];
  list.push(list);
  return list;
}

function fail(): never {
  throw new Error('oops');
}

const nested = (): unknown => Array.from({ length: 20_000 }).reduce((inner) => [inner], []);
const returning = (get: () => unknown) => () => ({ get });

describe.each(["await client.call(n, 'get')", "n.inspect('get')"])('with %s', (found) => {
  test.each<[string, ((node: Node) => unknown) | undefined, string]>([
    ['lacks the export', undefined, 'does not export the function start'],
    ['throws at its start', fail, 'oops'],
    ['never ends its start', () => new Promise(() => {}), 'still waiting: the start of n'],
    ['returns no service', () => undefined, 'has no method get'],
    ['throws in a method', returning(fail), 'oops'],
    ['returns a text that looks like no answer', returning(() => 'no answer'), 'found "no answer"'],
    ['returns a cycle', returning(cycle), 'a cycle'],
    ['returns very deep data', returning(nested), 'levels of objects'],
    ['returns a function', returning(() => fail), 'a function'],
    ['returns an error', returning(() => new Error()), 'the class Error'],
    [
      'returns a getter that throws',
      returning(() => Object.defineProperty({}, 'a', { get: fail, enumerable: true })),
      'oops',
    ],
    ['returns a revoked proxy', returning(() => [revoked()]), 'revoked'],
    ['sends a message without a type', (node) => node.send('n', 1 as never), 'needs a text as its type'],
    ['sends a map', (node) => node.send('n', { type: 't', votes: new Map() } as never), 'the class Map'],
    ['gives no function to onMessage', (node) => node.onMessage(undefined as never), 'expected a function'],
  ])('the solution fails if it %s', async (_, start, message) => {
    const failure = (await run(`${NODE} is({}, ${found});`, () => ({ start }))) as Failure;
    expect(failure.message).toContain(message);
    expect(failure.verdict).not.toBe('unknown');
  });
});

test('an unhandled rejection of any error of the test has no verdict', () => {
  const file = `${PROJECT_ROOT}/grader/extra-tests/tiny/tests.ts`;
  const stack = [{ name: '', method: '', file, line: 1 }];
  const failure = { verdict: 'crash', property: 'unhandled rejection', message: '', stack } as const;
  expect(mistakeInTest(testWith(''), { ...failure, error: 'Error: oops' }, [])?.message).toContain('(Error: oops)');
});

test.each([
  'start',
  'begin',
  '(node) => new Box(node)',
  '() => start()',
  'async (node) => { await node.runtime.sleep(1); return start({ node }); }',
  'async (node) => { await node.runtime.sleep(1); return start({ ...node }); }',
])('each start with %s gets new modules', async (start) => {
  const counting = () => {
    let starts = 0;
    function begin() {
      starts++;
      return { get: () => starts };
    }
    return { start: begin, begin, Box: begin };
  };
  const body = `const [a, b] = world.nodes(2, 'n', ${start}); await world.sleep(0); await a.restart();
    is([1, 1], [a.inspect('get'), b.inspect('get')]);`;
  expect(await run(body, counting)).toBeUndefined();
});

test('a test gets constants and enums from the stub, and calls a function without a node in the solution', async () => {
  const solution = () => ({ start: () => 7, LIMIT: 0, Color: {} });
  expect(await run('is([5, 3, 7], [all.LIMIT, all.Color.Red, start()]);', solution)).toBeUndefined();
});

test.each(['part-list', 'Part-List', 'part%2Dlist', 'part\t-list', '%65ngines/mem-tree'])(
  'a solution cannot import #kit/%s',
  (name) => expect([isForSolutions(`#kit/${name}`), isForSolutions('#kit/parts')]).toEqual([false, true]),
);

/**
 * Goal: sharing modules changes no verdict and no trace. Method: generate modules that keep state in many ways, and let
 * that state decide how often `rawDelete` reads. A worker shares modules when it grades, but not when it explains.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { makePool } from '#grader/run/make-pool';
import { inDelete } from '#grader/run/testing/broken-solution';
import type { ExplainResult, GradeTask, SeedsResult } from '#grader/worker/task';
import { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';

/** Each changes the object `$`, and gives a number that depends on the earlier changes. */
const OF_OBJECT = [
  '$.n = ($.n ?? 0) + 1',
  '([$.n] = [($.n ?? 0) + 1])[0]',
  'Object.assign($, { n: ($.n ?? 0) + 1 }).n',
  "Reflect.set($, 'n', ($.n ?? 0) + 1) && $.n",
  "Object.defineProperty($, 'n', { value: ($.n ?? 0) + 1, configurable: true }).n",
  'Object.isFrozen($) ? 1 : 2',
  "(console.count('only printed'), 1)",
];
const OF_ARRAY = ['$.push(0)', "$['pu' + 'sh'](0)", '++$[0]', '$.map((a, i, all) => all)[0].push(0)', '$.length'];
const OF_MAP = ['$.set($.size, 0).size', '($.forEach((a, b, all) => a && all.set(all.size, 0)), $.size)', '$.get(0)'];

/** The declaration of `X`, the object that has the state, and the ways to change it. */
const HOLDERS: readonly (readonly [string, string, string[]])[] = [
  ['function X() {}', 'X', OF_OBJECT],
  ['const X = () => 1;', 'X', OF_OBJECT],
  ['const X = { n: 0 };', 'X', OF_OBJECT],
  ['const X = { self() { return this; } };', 'X.self()', OF_OBJECT],
  ['const X = new Map([[0, () => 1]]);', 'X.get(0)', OF_OBJECT],
  ['const X = [{ n: 0 }];', '[...X][0]', OF_OBJECT],
  ['enum X { n }', 'X', OF_OBJECT],
  ['class X { static n = 0; }', 'new X().constructor', OF_OBJECT],
  ['class X extends Error { static self() { return this; } }', 'X.self()', OF_OBJECT],
  ['class X { method() {} }', 'new X().method', OF_OBJECT],
  ['class X {}', 'Object.getPrototypeOf(new X())', OF_OBJECT],
  ['class X { static n = 2; static take() { return X.n + +delete X.n; } }', 'X', ['$.take()']],
  ['class X { static #n = 0; static next() { return ++X.#n; } }', 'X', ['$.next()']],
  ['class X { constructor() { this.two = this.two.bind(this); } two() { return 2; } }', 'new X()', ['$.two()']],
  ['const X = [0];', 'X', OF_ARRAY],
  ['const X = Object.freeze({ list: [0] });', 'X.list', OF_ARRAY],
  ['const X = new Map([[0, 1]]);', 'X', OF_MAP],
  ['const X = [new Map([[0, 1]])];', 'X.at(0)', OF_MAP],
  ['const X = new Set([0]);', 'X', ['$.add($.size).size']],
  ['const X = new Uint8Array(1);', 'X', ['++$[0]']],
  ['const X = /a/g;', 'X', ["$.test('aaaaaaaa') && $.lastIndex"]],
  ['const X = ((n) => () => ++n)(0);', 'X', ['$()']],
  ["const X = 1; if (X) console.log('loaded');", 'X', ['$']],
];

const ROUTES = [
  (object: string, change: string) => `return ${change.replaceAll('$', object)};`,
  (object: string, change: string) => `const $: any = ${object}; return ${change};`,
  (object: string, change: string) => `return (($) => ${change})(${object}.valueOf());`,
];

const HANDLERS = [
  (body: string) => body,
  (body: string) => `try { ${body} } catch { return 0; }`,
  (body: string) => `return (async () => { ${body} })().catch(() => 0);`,
];

/** How `probe` gets `X`: the first line of its file, and the expression. Its callers use `probes.probe()`. */
const SOURCES = [
  ['DECLARATION', 'X'],
  ['export DECLARATION', 'this.X'],
  ["import { X } from './holder';", 'X'],
  ["import { X as Y } from './holder'; let count = 0; count++;", 'Y'],
  ["import * as holder from './holder';", 'holder.X'],
  ["export { X } from './holder';", 'exports.X'],
  ["export * from './holder';", 'exports.X'],
  ['', "require('./holder').X"],
] as const;

const MODULES = HOLDERS.flatMap(([declaration, object, changes], seed) => {
  const random = new RandomIntegers(seed);
  const draw = () => [random.pick(changes), random.pick(ROUTES), random.pick(HANDLERS), random.pick(SOURCES)] as const;
  const caughtThroughAlias = [changes[0]!, ROUTES[1]!, HANDLERS[1]!, SOURCES[0]] as const;
  const drawn = Array.from({ length: 6 }, draw);
  return [caughtThroughAlias, ...drawn].map(([change, route, handler, [head, name]]) => {
    const body = handler(route(object.replace('X', `(${name})`), change));
    return [declaration, `${head.replace('DECLARATION', declaration)} export function probe() { ${body} }`] as const;
  });
});

/** Names and patterns by which a value could escape the guard. Each `probe` counts its calls. */
const ESCAPES = [
  ['function _own() {}', '_own'],
  ["import { X } from './holder'; function _holder() { X(); }", '_holder'],
  ["import * as holder from './holder'; const { X } = holder;", 'X'],
  ['class A { static f() {} } const { f } = A;', 'f'],
  ['class Tally extends Map { sum() {} }', 'new Tally().sum'],
  ['const process = () => 1;', 'process'],
].map(([head, object]) => {
  const body = HANDLERS[1]!(ROUTES[1]!(object!, OF_OBJECT[0]!));
  return ['function X() {}', `${head} export function probe() { ${body} }`] as const;
});

const pool = makePool(1);
const root = mkdtempSync(join(tmpdir(), 'typekv-sharing-'));
const base = inDelete('for (let n = await probes.probe(); n > 0; n--) await rawGet(storage, request);');
afterAll(() => {
  pool.close();
  base.discard();
  rmSync(root, { recursive: true, force: true });
});

async function resultOf(task: GradeTask) {
  const end = await pool.submit(task).end;
  return end?.kind === 'done' ? end.result : end;
}

/** The trace hashes of one run, with and without sharing. */
async function runBothWays(declaration: string, probe: string) {
  const lab1 = join(mkdtempSync(join(root, 'solution-')), 'lab1');
  cpSync(base.file(''), lab1, { recursive: true });
  // A namespace would keep all exported tables from being shared.
  const imports = probe.includes('this.X')
    ? "import * as probes from './probe';"
    : "import { probe } from './probe'; const probes = { probe };";
  writeFileSync(join(lab1, 'raw-api.ts'), imports, { flag: 'a' });
  writeFileSync(join(lab1, 'holder.ts'), `export ${declaration}`);
  writeFileSync(join(lab1, 'probe.ts'), probe);
  const run = { testId: 'lab1/delete', folders: { lab1 } };

  // The second seed also shows any state that the first has left.
  const shared = (await resultOf({ kind: 'seeds', ...run, firstSeed: 1, seeds: 2 })) as SeedsResult;
  const fresh = (await resultOf({ kind: 'explain', ...run, seed: 2, maxEvents: 0 })) as ExplainResult;
  expect([shared.failure, fresh.explained]).toEqual([undefined, undefined]);
  return { shared: shared.runs[1]!.traceHash, fresh: fresh.traceHash };
}

test.each([...MODULES, ...ESCAPES])('sharing does not change the runs of %s with %s', async (declaration, probe) => {
  const { shared, fresh } = await runBothWays(declaration, probe);
  expect(shared).toBe(fresh);
});

test('a worker shares a subclass of Map, which only a computed name of reflection can notice', async () => {
  const probe = "import { X } from './holder'; export const probe = () => +Object['is' + 'Frozen'](X);";
  const { shared, fresh } = await runBothWays('class X extends Map {}', probe);
  expect(shared).not.toBe(fresh);
});

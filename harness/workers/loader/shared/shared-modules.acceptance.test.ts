import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile, writeBelow } from '#harness/testing/fixtures';
import { ModuleLoader } from '#harness/workers/loader/module-loader';

import { SharedModules } from './shared-modules';

const folder = folderForFile();

const WATCHER = { forbidden: () => undefined, output: () => undefined };
const KIT = {
  get limit() {
    return 3;
  },
};

function write(files: Record<string, string>): string {
  const root = mkdtempSync(join(folder, 'root-'));
  writeBelow(root, files);
  return root;
}

function loaderOf(root: string, parts = ['lab1']): ModuleLoader {
  const folders = new Map(parts.map((part) => [part, join(root, part)]));
  return new ModuleLoader({ root, parts: folders, requireShared: () => KIT, share: SharedModules });
}

function isShared(files: Record<string, string>, name = '#labs/lab1/main'): boolean {
  const loader = loaderOf(write(files));
  const [one, other] = [1, 2].map(() => loader.instance(WATCHER).load(name));
  return one === other;
}

test.each([
  'export function next(n: number) { let sum = n; return ++sum; }',
  'const LIMIT = 2 ** 8, NAME = `at most ` + LIMIT; export const clamp = (n: number) => Math.min(n, LIMIT);',
  "import { limit } from '#kit/limits'; export const TWICE = 2 * limit;",
  "export { other } from './other';",
  "if (process.env.DEBUG === 'all') console.log('loaded');",
  "const DEBUG = Boolean(process.env.DEBUG); export const say = () => DEBUG && console.log('a');",
  "enum Role { Follower, Leader = -1 } export enum Tag { A = 'a' } export const name = (role: Role) => Role[role];",
  'export class Group { static readonly MAX = 7; #size = 0; static of() { return new Group(); } }',
  "export class Refused extends Error { name = 'Refused'; }",
  'const A = [1, 2], B = new Set([...A, 3]); export const has = (n) => B.has(n) || A.some((a) => a > n) || A[n];',
  "const NEXT = Object.freeze({ a: ['b'], max: 3 }); export const may = (s) => NEXT[s].includes(NEXT.max);",
  "const NAMES = new Map([[1, 'a']]); export function all() { for (const [id] of NAMES) NAMES.get(id); }",
  'const HANDLERS = { a: () => 1 }; export const handle = (type) => type in HANDLERS && HANDLERS[type]();',
  "import * as all from './other'; export enum Tag { A } export function run() { const { other } = all; other(); }",
  "import * as all from './other'; export const { other: run } = all;",
  "'use strict'; enum Role { Leader } export const { Leader } = Role;",
  'const __DEV__ = false, _step2 = () => __DEV__; export function _step() { return _step2(); }',
  'export const process = () => 1;',
])('stores share a module of a solution without state: %s', (text) => {
  expect(isShared({ 'lab1/main.ts': text, 'lab1/other.ts': 'export function other() {}' })).toBe(true);
});

test.each([
  'let count = 0; export const next = () => ++count;',
  'const seen = new Map(); export const see = (key: string) => seen.set(key, 1);',
  'const state = { count: 0 }; export const get = () => state;',
  'export const next = (() => { let count = 0; return () => ++count; })();',
  'export const { next } = { next: [] };',
  'const A = { seen: [0] }; export const { seen } = A;',
  'const A = { n: 0 }; export const { seen = new Map() } = A;',
  'const A = { n: 0 }; export const { ...copy } = A;',
  'const A = { n: 0 }; let { n } = A; export const next = () => ++n;',
  'export const { random } = Math;',
  'export function _report() {}',
  'export const WORD = /a/g;',
  'export class Counter { static seen = []; }',
  'export function next() { return ((next as any).count = 1); }',
  'export function once() { (once as any) = () => 1; }',
  'export function keep() { (exports as any).kept = 1; }',
  'export const keep = () => (arguments[0].kept = 1);',
  "export const lazy = () => require('./counter');",
  'export const draw = () => Math.random();',
  "export const draw = () => Math['ran' + 'dom']();",
  'export const draw = () => (Math.valueOf() as Math).random();',
  'export const now = () => Date.now();',
  "import { next } from './counter'; export const twice = () => next() + next();",
  "import { back } from './circle'; export const forth = () => back();",
])('each store has its own instance of a module that can keep state or needs its watcher: %s', (text) => {
  const others = {
    'lab1/counter.ts': 'let count = 0; export const next = () => ++count;',
    'lab1/circle.ts': "import { forth } from './main'; export const back = () => forth();",
  };
  expect(isShared({ 'lab1/main.ts': text, ...others })).toBe(false);
});

test.each([
  ['cluster', 'const KINDS = new Set([1]); export class Peer { has = KINDS.has(1); }', true],
  ['cluster', 'const known = new Map(); export const get = () => known;', false],
  ['cluster', 'export class Peer { static count = 0; }', false],
  ['cluster', "import { next } from '#labs/lab1/counter'; export class Peer { id = next(); }", false],
  ['sql', 'export const WORD = /a/y;', false],
])('whether stores share given code in %s depends on its state: %s', (given, text, expected) => {
  const files = { [`${given}/main.ts`]: text, 'lab1/counter.ts': 'let count = 0; export const next = () => ++count;' };
  expect(isShared(files, `#${given}/main`)).toBe(expected);
});

test('loaders share a module only if it imports the same parts in them', () => {
  const root = write({
    'lab1/one.ts': 'export const one = () => 1;',
    'lab2/two.ts': 'export const two = () => 2;',
    'cluster/first.ts': "export { one } from '#labs/lab1/one';",
    'cluster/second.ts': "import { two } from '#labs/lab2/two'; export const run = () => two();",
  });
  const [early, late] = [['lab1'], ['lab1', 'lab2']].map((parts) => loaderOf(root, parts).instance(WATCHER));
  expect(early!.load('#cluster/first')).toBe(late!.load('#cluster/first'));
  expect(early!.load<{ run(): number }>('#cluster/second').run).toThrow('lab2: two');
  expect(late!.load<{ run(): number }>('#cluster/second').run()).toBe(2);
});

test('a loader does not get the shared instance of a file that was edited since', () => {
  const root = write({ 'lab1/main.ts': 'export const VALUE = 1;' });
  expect(loaderOf(root).instance(WATCHER).load('#labs/lab1/main')).toEqual({ VALUE: 1 });
  writeFileSync(join(root, 'lab1/main.ts'), 'export const VALUE = 2;');
  expect(loaderOf(root).instance(WATCHER).load('#labs/lab1/main')).toEqual({ VALUE: 2 });
});

test('every store gets the error of a module that throws when it is imported', () => {
  const loader = loaderOf(write({ 'lab1/main.ts': 'export const A = B, B = 1;' }));
  for (let store = 1; store <= 2; store++)
    expect(() => loader.instance(WATCHER).load('#labs/lab1/main')).toThrow(/main\.ts threw when it was imported/);
});

test('a shared module gets frozen functions instead of those of Node, on which it could keep state', () => {
  const root = write({ 'lab1/main.ts': 'export const globals = () => [queueMicrotask, structuredClone];' });
  const { globals } = loaderOf(root).instance(WATCHER).load<{ globals: () => object[] }>('#labs/lab1/main');
  expect(globals().map(Object.isFrozen)).toEqual([true, true]);
});

test('a shared module prints for the store whose code is called, with the counters of that store', () => {
  const loader = loaderOf(write({ 'lab1/main.ts': "export const say = () => console.count('n');" }));
  const lines: string[][] = [[], []];
  const stores = lines.map((own) => loader.instance({ ...WATCHER, output: (line) => void own.push(line) }));
  const { say } = stores[0]!.load<{ say: () => void }>('#labs/lab1/main');
  for (const i of [0, 1, 0]) stores[i]!.within!(say);
  expect(lines).toEqual([['n: 1', 'n: 2'], ['n: 1']]);
});

test('a table is not shared if an exported function can get it through `this`', () => {
  const text = 'export const SEEN = new Set([0]); export function see() { this.SEEN.add(1); }';
  expect(isShared({ 'lab1/main.ts': text })).toBe(false);
});

test('a file that is loaded again and again is named with its declaration, and its importer is not', () => {
  const main = "import { next } from './counter'; export const twice = () => next() + next();";
  const counter = 'type Count = number;\nlet count: Count = 0;\nexport const next = () => ++count;';
  const loader = loaderOf(write({ 'lab1/main.ts': main, 'lab1/counter.ts': counter }));
  loader.instance(WATCHER).load('#labs/lab1/main');
  expect(loader.shared!.reloaded).toBeUndefined();
  for (let i = 0; i < 1_000; i++) loader.instance(WATCHER).load('#labs/lab1/main');
  expect(loader.shared!.reloaded).toEqual({
    place: expect.stringMatching(/counter\.ts:2$/),
    what: '`count`, which your code changes',
  });
});

test.each([
  ['export enum Tag { A }\nexport const log = { on: false, say() { return this.on; } };', '`this`'],
  ["import { SEEN } from './other';\nexport const get = () => SEEN;", 'a use of `SEEN`'],
  ["import * as all from './other';\nexport const { SEEN: seen } = all;", 'a use of `SEEN`'],
  ["import * as all from './other';\nexport function get(key) { const { [key]: one } = all; }", 'namespace `all`'],
  ["import * as all from './other';\nexport const get = () => ({ ...all });", 'namespace `all`'],
  ["import { SEEN } from './other';\nexport function _other(_other1) { return SEEN.size; }", 'the name `_other`'],
  ['const LIST = [1];\nexport const get = () => LIST;', 'a use of `LIST`'],
  ['export function read(open) {\nusing reader = open();\n}', '`using`'],
  ['export class Peer {\n@traced step() {}\n}\nfunction traced() {}', 'a decorator'],
  ['export class Peer {\nstatic all = [];\n}', 'the class `Peer`'],
  ['namespace Types { export type Id = 1; }\nexport const process = 1;', '`namespace`'],
  ['const A = 1;\nnamespace Limits { export const B = A; }', 'a statement'],
  ['\nexport default {};', '`export default`'],
  ["\nexport * from './other';", '`export *`'],
  ['\nexport const [A, B] = [1, 2];', 'destructuring'],
])('the reason for reloading is in the second line of %j: %s', (text, what) => {
  expect(findReason(text)).toEqual({
    place: expect.stringMatching(/main\.ts:2$/),
    what: expect.stringContaining(what),
  });
});

test('an error that only the shared instance has is the reason for reloading', () => {
  const read = jest.spyOn(KIT, 'limit', 'get').mockImplementationOnce(() => {
    throw new TypeError('only once');
  });
  expect(findReason("import { limit } from '#kit/limits'; export const MAX = limit;")?.what).toContain('only once');
  read.mockRestore();
});

function findReason(main: string): SharedModules['reloaded'] {
  const loader = loaderOf(write({ 'lab1/main.ts': main, 'lab1/other.ts': 'export const SEEN = new Set([0]);' }));
  for (let i = 0; i < 1_000; i++) loader.instance(WATCHER).load('#labs/lab1/main');
  return loader.shared!.reloaded;
}

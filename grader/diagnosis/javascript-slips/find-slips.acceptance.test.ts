/**
 * Goal: each kind of slip is found in its usual spellings, and correct code is never accused.
 * Method: search one solution that has a function per example, and the correct solutions of the project.
 */
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { designsFolder, designsOf } from '#grader/mutants/designs';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { slug } from '#grader/next/slug';
import { PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS } from '#kit/parts';

import { findSlips } from './find-slips';
import type { Slip } from './slip';
import { slipSearch } from './slip-check';

const DECLARATIONS = `import { EMPTY_BYTES, compareBytes, equalBytes, keyId } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import type { Entry, Message } from '#kit/wire/raft';
import '../helpers';
interface Progress { match: number; pending: number[] }
declare const engine: Engine, key: Uint8Array, end: Uint8Array, maybe: Uint8Array | undefined, keys: Uint8Array[];
declare const ids: number[], names: string[], id: number, startTs: bigint, lock: { commitVersion: bigint };
declare const progress: Map<number, Progress>, all: Progress[], sent: { ids: number[] }[], untyped: any;
declare const jobs: Promise<void>[], job: { done?: Promise<void> }, timestamps: bigint[];
declare const size: bigint, outbox: Partial<Message>[];
declare function save(value?: unknown): Promise<void>;
declare function isLocked(key: Uint8Array): Promise<boolean>;
declare function use(value: unknown): void;
const TOMBSTONE = new Uint8Array(0), NONE: number[] = [];
function track(id: number): void { progress.get(id)!.pending.push(1); }`;

/** Each wrong example, under words that its message must have. */
const WRONG: Readonly<Record<string, readonly string[]>> = {
  'Write `await` before the call': [
    'engine.write([], { sync: true });',
    'id > 0 && save();',
    'id > 0 ? save() : use(1);',
    'Promise.all(jobs);',
    'save().then(use);',
    'if (!isLocked(key)) return;',
    'const locked = isLocked(key); if (locked === undefined) return;',
  ],
  'or `void`': ['use(() => { save(); });'],
  'Promise.all': ['keys.map(async (one) => { await save(one); });', 'await keys.map(save);'],
  '`forEach` does not wait': [
    'keys.forEach(async (one) => { await save(one); });',
    'keys.forEach((one) => save(one));',
    'progress.forEach(save);',
  ],
  'every element counts': ['use(keys.filter(isLocked));', 'use(keys.some(async (one) => await isLocked(one)));'],
  'compareBytes(a, b) >= 0': ['use(key >= end);'],
  '`equalBytes(a, b)`': ['use(key === end);', 'use(maybe == key);', 'use(end === EMPTY_BYTES);'],
  '`!equalBytes(a, b)`': ['let last; for (const one of keys) { if (one !== last) use(one); last = one; }'],
  'equalBytes(other, key)': ['use(keys.includes(key));', 'use(keys.filter((one, i) => keys.indexOf(one) === i));'],
  'keyId(key)': [
    'use(new Set<Uint8Array>());',
    'use([...new Set(keys)]);',
    'use(new Map(keys.map((one) => [one, 1])));',
    'const locks: Map<Uint8Array, number> = new Map();',
    'const seen = new Set(); use(seen.has(key));',
  ],
  'a - b': ['ids.sort();', 'use([...progress.keys()].toSorted());', 'timestamps.sort();'],
  'sort(compareBytes)': ['keys.sort();'],
  'Pass a comparator': ['all.sort();', 'use([...progress].sort());'],
  'array.includes': ['use(id in ids);', "use(!('a' in names));"],
  'collection.has': ['use(id in progress);'],
  'Write `for … of`': ['for (const one in ids) use(Number(one));', 'for (const one in progress) use(one);'],
  'rounds a timestamp': [
    'use(Number(startTs) >> 18);',
    'use(Number(lock.commitVersion + 1n));',
    'const start = startTs; use(Number(start));',
    'use(parseInt(startTs.toString()));',
    'use(timestamps.map(Number));',
    'timestamps.sort((a, b) => Number(a) - Number(b));',
  ],
  'Write `0n`': ['use(lock.commitVersion === 0);'],
  'Array.from': [
    'const lists: number[][] = new Array(3).fill([]); lists[id]!.push(1);',
    'const lists = Array<number[]>(3).fill([]); for (const list of lists) list.push(1);',
    'const records = Array<Progress>(3).fill({ match: 0, pending: [] }); records[0]!.match++;',
    'const lists = Array<number[]>(3).fill([]); lists.forEach((list) => list.push(1));',
    'return new Array(3).fill(new Map());',
  ],
  'Give each a copy': [
    'const pending: number[] = []; for (const one of ids) progress.set(one, { match: 0, pending });',
    'const pending: number[] = []; for (const one of all) one.pending = pending;',
    'const pending: number[] = []; return ids.map((match): Progress => ({ match, pending }));',
    'const pending: number[] = []; for (const match of ids) { const one = { match, pending }; all.push(one); }',
    'const some: number[] = []; for (const one of ids) { some.push(one); sent.push({ ids: some }); }',
    'const list: number[] = [], lists = new Map<number, number[]>(); for (const one of ids) lists.set(one, list); ' +
      'lists.get(1)!.push(1);',
    'const pending: number[] = []; all.push({ match: 0, pending }); all.push({ match: 1, pending });',
    'const votes = new Set<number>(); return ids.map((one) => ({ one, votes }));',
    'progress.set(id, { match: 0, pending: NONE });',
  ],
  'has no stack': ["throw 'no leader';", 'throw names.join();', 'throw id;', "return Promise.reject('stopped');"],
  'does not copy `pending`': ['const first = { match: 0, pending: [] }; for (const _ of ids) all.push({ ...first });'],
};

const RIGHT = [
  "try { use(1); } catch (error) { throw error; } if (id > 0) throw untyped; throw new Error('no leader');",
  "return Promise.reject(new Error('stopped'));",
  'void save(); await save(); const stored = save(); job.done = save(); job.done ??= save(); return save();',
  'save().catch(use); save().then(use, use); save().catch(use).finally(() => use(1));',
  'use(() => { save().then(use); });',
  'if (job.done) use(1); if (job.done === undefined) use(1); const first = jobs.shift(); if (!first) use(1);',
  'keys.forEach((one) => void save(one)); keys.forEach((one) => jobs.push(save(one)));',
  'keys.forEach((one, i) => (jobs[i] = save(one))); await Promise.all(keys.map(save));',
  'jobs.splice(0); jobs.shift(); jobs.pop();',
  'use(maybe === undefined); use(maybe !== null); use(key.length === end.length); use(key[0] === end[0]);',
  'use(maybe === undefined ? maybe === key : equalBytes(maybe, key));',
  'const least = compareBytes(key, end) < 0 ? key : end; use(least === key);',
  'use(key === TOMBSTONE); use(untyped === key); use(key.includes(0)); use(key.sort());',
  'for (const one of keys) use(keys.indexOf(one));',
  'use(new Set(keys.map(keyId))); use(new Map<string, Uint8Array>()); use(new WeakMap<Uint8Array, number>());',
  'names.sort(); untyped.sort(); use([...new Map<string, number>()].sort()); use([...ids].sort().join());',
  "use('match' in all[0]!); use(id in all); use('length' in ids); for (const i in ids) use(ids[i]);",
  'timestamps.sort((a, b) => Number(a - b)); use(Number(startTs - lock.commitVersion)); use(Number(size));',
  'use(Number(startTs >> 18n)); const shiftedTs = startTs >> 18n; use(Number(shiftedTs));',
  'use(startTs === 0n); use(startTs > 0); use(startTs == 0);',
  'use(new Array(3).fill(0)); use(new Array(3).fill(EMPTY_BYTES)); use(new Array(3).fill([]).map(() => []));',
  'const lists: number[][] = new Array(3).fill([]); lists[id] = [...lists[id]!, 1];',
  'for (const one of all) sent.push({ ids }); sent.push({ ids: NONE });',
  'const entries: Entry[] = []; for (const to of ids) outbox.push({ to, entries });',
  'const none: readonly number[] = []; return ids.map((one) => ({ one, none }));',
  'for (const match of ids) { const pending: number[] = []; all.push({ match, pending }); }',
  'let pending: number[] = []; for (const match of ids) { all.push({ match, pending }); pending = []; }',
  'const some: number[] = []; for (const one of ids) { some.push(one); if (one > 1) return { ids: some }; }',
  'const some: number[] = []; for (const one of ids) { some.push(one); await save({ ids: some }); some.length = 0; }',
  'const pending: number[] = []; if (id > 0) all.push({ match: 0, pending }); else all.push({ match: 1, pending });',
  'const first = { match: 0, pending: [] }; for (const one of ids) all.push({ ...first, pending: [] });',
];

const EXAMPLES = [...Object.values(WRONG).flat(), ...RIGHT];
const home = mkdtempSync(join(tmpdir(), 'typekv-slips-'));
let slips: readonly Slip[];

beforeAll(() => {
  const lab1 = join(home, 'lab1');
  mkdirSync(lab1);
  const functions = EXAMPLES.map((code, i) => `async function example${i}() { ${code} }`);
  writeFileSync(join(lab1, 'examples.ts'), [...functions, DECLARATIONS].join('\n'));
  for (const name of ['own.test.ts', '../helpers.ts']) writeFileSync(join(lab1, name), '[2, 1]\n  .sort();\n');
  writeFileSync(join(lab1, 'unfinished.ts'), '[2, 1].sort();\nfunction (');
  slips = findSlips(slipSearch(home, { lab1 }));
});
afterAll(() => rmSync(home, { recursive: true }));

function messageAbout(example: string): string | undefined {
  const wanted = EXAMPLES.indexOf(example) + 1;
  return slips.find(({ file, line }) => basename(file) === 'examples.ts' && line === wanted)?.message;
}

test.each(Object.entries(WRONG).flatMap(([words, examples]) => examples.map((example) => [example, words] as const)))(
  'this is a slip: %s',
  (example, words) => expect(messageAbout(example)).toContain(words),
);

test.each(RIGHT)('this is no slip: %s', (example) => expect(messageAbout(example)).toBeUndefined());

test('a shared helper is searched, but not a test or a file with a syntax error', () => {
  expect(slips.filter(({ file }) => basename(file) !== 'examples.ts')).toMatchObject([
    { file: join(home, 'helpers.ts'), line: 2 },
  ]);
});

test('the page has a subsection for each kind of slip, and no other', () => {
  const page = readFileSync(join(PROJECT_ROOT, 'docs', 'javascript.md'), 'utf8');
  const sections = [...page.matchAll(/^### (.*)$/gm)].map(([, title]) => slug(title!));
  expect(new Set(slips.map(({ anchor }) => anchor))).toEqual(new Set(sections));
});

test.each([
  ['the reference', join(PROJECT_ROOT, 'reference')],
  ['the second solution', temporarySecondSolution()],
])('%s has no slip', (_, solution) => {
  const parts = readdirSync(solution).filter((part) => part.startsWith('lab'));
  expect(parts.length).toBeGreaterThan(0);
  const folders = Object.fromEntries(parts.map((part) => [part, join(solution, part)]));
  expect(findSlips(slipSearch(solution, folders))).toEqual([]);
});

test('no design has a slip', () => {
  const parts = PART_FOLDERS.filter((part) => designsOf(part).length > 0);
  expect(parts.length).toBeGreaterThan(0);
  const folders = Object.fromEntries(parts.map((part) => [part, join(PROJECT_ROOT, designsFolder(part))]));
  expect(findSlips(slipSearch(join(PROJECT_ROOT, PARTS_FOLDER), folders))).toEqual([]);
});

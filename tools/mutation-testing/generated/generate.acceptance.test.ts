/**
 * Goal: the generator makes the right changes, and the lists of harmless mutants fit the reference.
 * Method: a small source takes the place of lab4a, and its mutants are executed. No graded test runs.
 */
import { runInNewContext } from 'node:vm';

import ts from 'typescript';

import { applyEdits } from '#grader/mutants/edits';
import { referenceFiles } from '#grader/mutants/inject-mutant';
import { PADDING_MAX } from '#harness/scenario/padding';

import { MUTATED_PARTS, generateMutants } from './generate';
import { harmlessProblems, readHarmless } from './harmless';
import { thresholdOf } from './tested-sizes';

const PATH = 'reference/lab4a/sample.ts';

const SAMPLE = `
import type { RaftConfig } from '#kit/raft/config';
import type { Entry } from '#kit/wire/raft';

export function build(key: Uint8Array, version: bigint, ids: number[], isNew: boolean) {
  return { key, version, ids, isNew, size: 0 };
}
export function move(entry: Entry) {
  return { ...entry, term: 1, index: 1 };
}
export function add(state: { size: number; elapsed: number }, amount: number) {
  state.size += amount;
  state.elapsed = amount;
  return state;
}
export function timeout(config: RaftConfig) {
  const { electionTicks } = config;
  return electionTicks + config.heartbeatTicks;
}
export function encode(byte: number) {
  const value = Uint8Array.of(byte);
  return { value };
}
export function split(key: Uint8Array) {
  return { end: key, start: key };
}
export function countOdd(items: number[]) {
  let count = 0;
  for (const item of items) if (item % 2 === 1) count++;
  return count;
}
export function hasOdd(items: number[]) {
  return items.some((item) => item % 2 === 1);
}
export function ping(state: { messages: object[] }, to: number) {
  state.messages.push({ to });
}
`;

function generateFrom(text: string) {
  return generateMutants([{ name: 'lab4a', folder: 'lab4a' }], new Map([[PATH, text]]));
}

const samples = generateFrom(SAMPLE);

/** Loads a mutant of the sample, and returns its changed function. */
function load(name: string): (...values: unknown[]) => unknown {
  const mutant = samples.find((each) => each.name === name)!;
  const text = applyEdits(mutant.edits, new Map([[PATH, SAMPLE]])).get(PATH)!;
  const exports: Record<string, () => unknown> = {};
  const code = ts.transpile(text, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 });
  runInNewContext(code, { exports, Uint8Array });
  return exports[mutant.function]!;
}

const LONG = new Uint8Array(40).fill(7);
const CUT = LONG.slice().fill(0, 32);
const IDS = [...Array(20).keys()];

test('constants and overridden fields are not changed, and enums, booleans and ticks are not cut', () => {
  expect(samples.map(({ name }) => name).filter((name) => /^(?:build|move|add)-/.test(name))).toEqual([
    ...['key', 'version', 'ids', 'isNew'].map((field) => `build-drop-${field}`),
    ...['key', 'version', 'ids'].map((field) => `build-cut-${field}`),
    ...['move-drop-entry.entryType', 'move-drop-entry.data', 'move-cut-entry.data'],
    ...['add-drop-size', 'add-drop-elapsed', 'add-cut-size'],
  ]);
});

test.each([
  ['build-drop-key', { key: new Uint8Array(0) }],
  ['build-drop-version', { version: 0n }],
  ['build-drop-isNew', { isNew: false }],
  ['build-cut-key', { key: CUT }],
  ['build-cut-version', { version: 2n ** 60n }],
  ['build-cut-ids', { ids: IDS.slice(0, 16) }],
])('%s changes this field, and no other', (name, changed) => {
  const right = { key: LONG, version: 2n ** 60n + 1n, ids: IDS, isNew: true, size: 0 };
  expect(load(name)(right.key, right.version, right.ids, right.isNew)).toEqual({ ...right, ...changed });
});

test('a field of a spread is dropped without a change of the original', () => {
  const entry = Object.freeze({ entryType: 1, term: 1, index: 1, data: LONG });
  expect(load('move-drop-entry.entryType')(entry)).toEqual({ ...entry, entryType: 0 });
});

test('a sum overflows although each amount is small', () => {
  expect(load('add-cut-size')({ size: 2 ** 31 - 1 }, 1)).toMatchObject({ size: -(2 ** 31) });
});

test('a parameter that is copied twice is also cut in both copies at once', () => {
  expect(load('split-cut-parameter.key')(LONG)).toEqual({ end: CUT, start: CUT });
});

test('a setting is fixed at its default, whether it is destructured or read as a field', () => {
  const config = { electionTicks: 700, heartbeatTicks: 300 };
  expect([load('timeout-fix-electionTicks')(config), load('timeout-fix-heartbeatTicks')(config)]).toEqual([310, 702]);
});

test('a second call overwrites the bytes that the first has produced', () => {
  const encode = load('encode-reuse-value');
  expect([encode(1), encode(2)]).toEqual([{ value: Uint8Array.of(2) }, { value: Uint8Array.of(2) }]);
});

describe('a mutant with a threshold is right up to N, which is below the tested size', () => {
  const ones = (length: number): number[] => Array<number>(length).fill(1);
  const limitOf = (inside: string, family: 'stop' | 'skip'): number => thresholdOf('lab4a', inside, family, 'items')!;

  test('a loop stops after N rounds', () => {
    const [countOdd, limit] = [load('countOdd-stop-items'), limitOf('countOdd', 'stop')];
    expect([limit, limit + 1, PADDING_MAX].map((length) => countOdd(ones(length)))).toEqual([limit, limit, limit]);
  });

  test('a method of a list sees only N items', () => {
    const [hasOdd, limit] = [load('hasOdd-stop-items'), limitOf('hasOdd', 'stop')];
    expect([limit - 1, limit].map((zeros) => hasOdd([...Array<number>(zeros).fill(0), 1]))).toEqual([true, false]);
  });

  test('a loop over more than N items skips its check', () => {
    const [countOdd, limit] = [load('countOdd-skip-items'), limitOf('countOdd', 'skip')];
    expect([limit, limit + 1].map((length) => countOdd(ones(length)))).toEqual([limit, 0]);
  });

  test('a node gives up on one receiver after N messages, and still sends to another', () => {
    const [ping, state] = [load('ping-giveUp-message'), { messages: [] }];
    for (const to of [...ones(200), 2]) ping(state, to);
    const limit = thresholdOf('lab4a', 'ping', 'giveUp', 'message')!;
    expect(state.messages).toEqual([...ones(limit), 2].map((to) => ({ to })));
  });
});

test('a new function changes no name of the others', () => {
  const more = generateFrom(`function first(key: Uint8Array) {\n  return { key };\n}\n${SAMPLE}`);
  expect(more.filter((each) => each.function !== 'first').map(({ id }) => id)).toEqual(samples.map(({ id }) => id));
});

describe('the mutants of the reference', () => {
  const mutants = generateMutants(MUTATED_PARTS);

  test('each name that is listed as harmless is generated, and has a reason', () => {
    expect(harmlessProblems(readHarmless(MUTATED_PARTS), mutants)).toEqual([]);
  });

  test('each has an id of its own, applies, and has no syntax error', () => {
    expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length);
    const broken = mutants.filter(({ edits, change: { file } }) => {
      const text = applyEdits(edits, referenceFiles()).get(file)!;
      const tree = ts.createSourceFile(file, text, ts.ScriptTarget.Latest);
      return (tree as { parseDiagnostics?: unknown[] }).parseDiagnostics!.length > 0;
    });
    expect(broken.map(({ id }) => id)).toEqual([]);
  });

  test('they include known bugs of each family, each in the part in which it is written', () => {
    expect(mutants.map(({ id }) => id)).toEqual(
      expect.arrayContaining([
        'lab2aa/resetElectionTimer-fix-electionTicks',
        'lab2ab/truncateAndAppend-drop-entries.entryType',
        'lab3b/halves-cut-parameter.splitKey',
        'lab3c/count-cut-regionSize',
        'lab4a/putLock-reuse-key',
        'lab4b/kvGet-cut-value',
        'lab4b/prewriteKey-cut-primary',
        'lab4b/prewriteKey-cut-putValue.value',
        'lab2c/applyCompactLog-stop-loop',
        'lab4b/kvCommit-skip-keys',
        'lab5a/startPreVote-giveUp-MsgPreVote',
      ]),
    );
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { type PrintedFrame, parseStackFrame } from '#harness/trace/stack-frame';
import type { CauseKind } from '#harness/verdict/cause';
import type { Failure } from '#harness/verdict/verdict';

import { callInSource, functionInSource } from './call-in-source';
import { failureClue } from './failure-clue';
import { studentView } from './student-view';

const SOURCE = `interface Storage { write(batch: string): Promise<void> }

export async function put(storage: Storage, keys: readonly string[]): Promise<void> {
  storage.write('dropped');
  void storage.write('dropped, too');
  await storage.write('awaited');
  const later = storage.write('kept');
  for (const key of keys) {
    await storage.write(key);
  }
  return later;
}

export const inOneLine = (storage: Storage) => storage.write('a');

export function returned(storage: Storage): Promise<void> {
  const batch = 'a';
  return storage.write(batch);
}

export const withCallback = (storage: Storage) => ['a'].map((key) => storage.write(key));

export function* generator(storage: Storage): Generator<unknown> {
  const opened = storage.write('a');
  try {
    yield opened;
  } finally {
    void opened;
  }
}

export const handler = wrap((storage: Storage) => storage.write('a'));

import { write } from './other';
export function repeat(): void {
  for (;;) write();
}
`;

const root = folderForFile();
const file = join(root, 'raw-api.ts');
writeFileSync(file, SOURCE);

/** The frame of the call of `write` in a line of the source. */
function frameOf(line: number): string {
  return `    at put (${file}:${line}:${SOURCE.split('\n')[line - 1]!.indexOf('write') + 1})`;
}

function parsed(line: number): PrintedFrame {
  return parseStackFrame(frameOf(line))!;
}

const ANY: Failure = { verdict: 'stuck', property: 'any', message: 'Any.\nMore.' };

test('a call whose result nothing uses is found, and the loop around a call', () => {
  const calls = [4, 5, 6, 7, 9].map(parsed);
  expect(calls.map((call) => [callInSource(call)?.isDropped, functionInSource(call)?.loopLine])).toEqual([
    [true, undefined],
    [true, undefined],
    [false, undefined],
    [false, undefined],
    [false, 8],
  ]);
  expect(callInSource({ ...parsed(2), column: 1 })).toBeUndefined();
});

test('an early answer names the call that nothing awaits, and not the functions that it called', () => {
  const earlyAnswer = { request: 'put "a"', stack: [frameOf(6), frameOf(4)].join('\n') };
  const failure = studentView(ANY, { root: '/typekv', solution: [root], earlyAnswer });
  expect(failure.message).toBe(
    `${ANY.message}\nput "a" was answered before its write had completed. Nothing awaits this call:\n${frameOf(4)}`,
  );
  expect(failureClue(failure)).toMatchObject({ claim: 'Nothing awaits this call.', place: { line: 4 } });
});

test('a run that does not end names the loop only if all of its last calls come from it', () => {
  const failure: Failure = { ...ANY, cause: { kind: 'endless run', name: 'client 1: put' } };
  const view = (...lines: number[]): Failure =>
    studentView(failure, { root: '/typekv', solution: [root], lastCalls: lines.map(frameOf) });
  const loop = `Any. It repeated the loop that begins at ${file}:8, in put.`;
  expect(view(9, 9)).toMatchObject({
    message: `${loop}\n  still waiting: client 1: put\nIts last call:\n${frameOf(9)}`,
    cause: { kind: 'endless loop', name: `${file}:8` },
  });
  expect([view(9, 6), view()]).toEqual([failure, failure]);
});

test('a mark has the name of the function in the source, and names the helper that it looks through', () => {
  expect(failureClue({ cause: { kind: 'open reader' }, stack: [parsed(14), parsed(18)] })).toMatchObject({
    claim: 'This line opened a reader that was never closed. It calls `inOneLine`.',
    place: { function: 'returned' },
  });
});

test.each<[string, CauseKind, PrintedFrame[], number | undefined]>([
  ['an error is in the line that threw it', 'uncaught error', [parsed(18), parsed(6)], 18],
  ['an error in a one-line helper stays there', 'programming error', [parsed(14), parsed(6)], 14],
  ['an error in a one-line function without a caller stays there', 'uncaught error', [parsed(14)], 14],
  ['an error in a callback stays there', 'uncaught error', [parsed(21), parsed(6)], 21],
  ['an error in a function without a name stays there', 'uncaught error', [parsed(32), parsed(6)], 32],
  ['a leak is in the line that received the reader', 'open reader', [parsed(18), parsed(7), parsed(6)], 7],
  ['a leak in a generator that cleans up is in its caller', 'open iterator', [parsed(24), parsed(6)], 6],
  ['a write that may be correct is missing', 'early answer', [parsed(6)], undefined],
  ['the last call of an endless loop is missing', 'endless loop', [parsed(9)], undefined],
])('the mark for %s', (_, kind, stack, line) => {
  expect(failureClue({ cause: { kind }, stack })?.place.line).toBe(line);
});

test.each<[CauseKind, string, number]>([
  ['uncaught error', 'This line calls `propose`, which threw the error.', 6],
  ['programming error', 'The error came from this line.', 40],
])('the mark for the %s of an earlier part says: %s', (kind, claim, line) => {
  const earlier = (method: string, at: number) => ({
    ...parsed(6),
    line: at,
    method,
    file: '/solution/lab2a/replication.ts',
  });
  const stack = [earlier('checkLeader', 40), earlier('propose', 50), parsed(6), parsed(18)];
  expect(failureClue({ cause: { kind }, stack }, root)).toMatchObject({ claim, place: { line } });
});

test('a run that does not end names the loop around an `await`, at which V8 places an async frame', () => {
  const failure: Failure = { ...ANY, cause: { kind: 'endless run' } };
  const lastCalls = [frameOf(9), `${frameOf(18)}\n    at async put (${file}:9:5)`];
  const { cause } = studentView(failure, { root: '/typekv', solution: [root], lastCalls });
  expect(cause).toEqual({ kind: 'endless loop', name: `${file}:8` });
});

test('a run that does not end names the loop around the call of an imported function', () => {
  const line = SOURCE.split('\n').indexOf('  for (;;) write();') + 1;
  // V8 places this call at its parenthesis.
  const options = { root: '/typekv', solution: [root], lastCalls: [`    at repeat (${file}:${line}:17)`] };
  const { cause } = studentView({ ...ANY, cause: { kind: 'endless run' } }, options);
  expect(cause).toEqual({ kind: 'endless loop', name: `${file}:${line}` });
});

test('the stack of a failure has the names of the source, and not that of a function that got a callback', () => {
  const stack = [parseStackFrame(frameOf(21).replace('at put', 'at map'))!];
  expect(studentView({ ...ANY, stack }, { root: '/typekv', solution: [root] }).stack![0]!.method).toBe('withCallback');
});

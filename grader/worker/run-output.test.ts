import { format } from 'node:util';

import { watchMethods } from '#harness/simulation/changes/watch';
import type { TraceEvent } from '#harness/trace/trace';
import { makeBuffer } from '#harness/workers/loader/node-api/buffer';
import { makeConsole } from '#harness/workers/loader/node-api/console';
import { bytesOf } from '#kit/bytes';

import { lastPrinted } from './run-output';

function output(line: string, actor = 'store 1'): TraceEvent {
  return { at: 0, actor, kind: 'output', data: { line } };
}

test.each([
  ['text', [bytesOf('key')], '"key"'],
  ['no bytes', [new Uint8Array(), Buffer.of()], '"" ""'],
  ['binary data', [Uint8Array.of(0, 255)], '0x00ff'],
  ['a Buffer', ['got', Buffer.from('key')], 'got "key"'],
  ['fields', [{ key: bytesOf('k'.repeat(40)), value: bytesOf('v') }], `{ key: "${'k'.repeat(40)}", value: "v" }`],
  ['many bytes', [bytesOf('a'.repeat(101))], `"${'a'.repeat(100)}"… (101 bytes)`],
  ['a long Buffer', [Buffer.from('a'.repeat(60))], `"${'a'.repeat(50)}"… (60 bytes)`],
  ['numbers', [[1, 2], Uint16Array.of(3)], '[ 1, 2 ] Uint16Array(1) [ 3 ]'],
])('a call of console.log with %s is one line, with bytes as text', (_, values, line) => {
  expect(lastPrinted([output(format(...values))])).toEqual([line]);
});

test('only the last lines are kept, and they name their actors if several print', () => {
  const trace = [output('first', 'store 2'), ...Array.from({ length: 10 }, (_, i) => output(`${i}`))];
  expect(lastPrinted(trace)).toEqual(Array.from({ length: 10 }, (_, i) => `store 1: ${i}`));
});

/** What the console of a solution writes into the trace. */
function logged(value: unknown, method: 'log' | 'dir' = 'log'): string {
  let text = '';
  (makeConsole({ forbidden: () => undefined, output: (line) => (text = line) }) as Console)[method](value);
  return text;
}

class Holder {
  constructor(readonly held: unknown) {}
}

const WRAPPERS: Readonly<Record<string, (inner: unknown) => unknown>> = {
  objects: (inner) => ({ inner }),
  arrays: (inner) => [0, inner],
  'keys of maps': (inner) => new Map([[inner, 1]]),
  'values of maps': (inner) => new Map([[1, inner]]),
  sets: (inner) => new Set([inner]),
  instances: (inner) => new Holder(inner),
};

function nested(inner: unknown, depth: number, wrap = WRAPPERS['objects']!): unknown {
  return depth === 0 ? inner : wrap(nested(inner, depth - 1, wrap));
}

test.each(Object.entries(WRAPPERS))('bytes deep in %s are shown as text', (_, wrap) => {
  const ownBuffer = (makeBuffer() as typeof Buffer).from('key');
  for (const bytes of [bytesOf('key'), ownBuffer])
    for (const depth of [1, 3, 4, 12])
      for (const method of ['log', 'dir'] as const) {
        const [line] = lastPrinted([output(logged(nested(bytes, depth, wrap), method))]);
        expect(line).toContain(' "key" ');
        expect(line).not.toContain('Uint8Array');
      }
});

test('a value without hidden bytes is printed as in Node, and no getter is called', () => {
  // Once anything is watched, the console also searches each value for watchers.
  watchMethods([], () => undefined);
  const cycle: Record<string, unknown> = { key: bytesOf('k'), deep: nested(1, 5) };
  cycle['self'] = cycle;
  const getter = jest.fn(() => bytesOf('k'));
  const lazy = nested(Object.defineProperty({}, 'key', { get: getter, enumerable: true }), 4);
  for (const value of [cycle, lazy, Object.create(Map.prototype)]) expect(logged(value)).toBe(format(value));
  expect(getter).not.toHaveBeenCalled();
});

test('a huge value with bytes gives a bounded text', () => {
  const doubling = nested(1, 1_000, (inner) => ({ key: bytesOf('k'), left: inner, right: inner }));
  const chain = nested(1, 1_000, (next) => ({ key: bytesOf('k'), next }));
  for (const value of [doubling, chain]) expect(logged(value).length).toBeLessThan(100_000);
});

import { format } from 'node:util';

import type { TraceEvent } from '#harness/trace/trace';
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

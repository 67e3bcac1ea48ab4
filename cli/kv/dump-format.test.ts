import * as fc from 'fast-check';

import { entryLine, linesOf, parseDumpLine } from './dump-format';

const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 9 }),
  // The keys and values include characters that other programs treat as line breaks.
  fc
    .string({ unit: fc.constantFrom('a', '"', '\n', '\r', '\u2028', '\ufeff', '\0', 'ü', '😀') })
    .map((text) => new TextEncoder().encode(text)),
);

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

test('any bytes come back from their line, in whatever pieces the file is read', async () => {
  const entry = fc.record({ cf: fc.constantFrom(undefined, 'default', 'write'), key: anyBytes, value: anyBytes });
  const property = fc.asyncProperty(
    fc.array(entry, { maxLength: 4 }),
    fc.integer({ min: 1, max: 50 }),
    async (entries, size) => {
      const file = new TextEncoder().encode(entries.map(entryLine).join(''));
      const found = [];
      for await (const line of linesOf(inPieces(file, size))) found.push(parseDumpLine(line));
      expect(found).toEqual(entries.map((some) => ({ kind: 'entry', ...some })));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('a last line without its end is found, and reported as such', async () => {
  let isComplete = true;
  const lines = [];
  for await (const line of linesOf(inPieces(new TextEncoder().encode('a\nbc'), 3), (isWhole) => (isComplete = isWhole)))
    lines.push(line);
  expect([lines, isComplete]).toEqual([['a', 'bc'], false]);
});

test.each([
  ['hello', 'not a JSON object'],
  ['null', 'not a JSON object'],
  ['{"typekv":2}', 'version 2 of the format'],
  ['{"key":"a"}', 'its value is neither'],
  ['{"key":{"hex":"0"},"value":""}', 'its key is neither'],
  ['{"cf":"raft","key":"a","value":""}', 'no column family "raft"'],
])('%s is refused: %s', (line, message) => {
  expect(() => parseDumpLine(line)).toThrow(message);
});

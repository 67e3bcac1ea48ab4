import * as fc from 'fast-check';

import { bytesOf } from '#kit/bytes';

import { type DumpEntry, entryLine } from './dump-format';
import { DumpReader } from './dump-reader';

const HEADER = { typekv: 2, timestamp: '7' };

const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 9 }),
  // Other programs treat some of these characters as line breaks.
  fc.string({ unit: fc.constantFrom(...Array.from('a"\n\r\u2028\ufeff\0ü😀')) }).map(bytesOf),
);

function linesWith(entries: readonly DumpEntry[]): string[] {
  const lines = entries.map((entry, i) => entryLine(HEADER, i + 1, entry).slice(0, -1));
  return [JSON.stringify(HEADER), ...lines, JSON.stringify({ entries: entries.length })];
}

async function read(bytes: Uint8Array, size = 1_000): Promise<DumpEntry[]> {
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const entries = [];
  for await (const { entry } of new DumpReader().read(pieces())) entries.push(entry);
  return entries;
}

test('any bytes come back, with any line ends, with or without a mark, in whatever pieces they are read', async () => {
  const entry = fc.record({ cf: fc.constantFrom(undefined, 'default', 'write'), key: anyBytes, value: anyBytes });
  const property = fc.property(
    fc.array(entry, { maxLength: 4 }),
    fc.integer({ min: 1, max: 50 }),
    fc.constantFrom('', '\ufeff'),
    fc.constantFrom('\n', '\r\n', '\n\n', '\r\n \r\n'),
    fc.boolean(),
    async (entries, size, mark, end, isEnded) => {
      expect(await read(Buffer.from(mark + linesWith(entries).join(end) + (isEnded ? end : '')), size)).toEqual(
        entries,
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

const LINES = linesWith(['a', 'b', 'c'].map((key) => ({ key: bytesOf(key), value: bytesOf('café') })));
const OLD = ['{"typekv":1}', '{"key":"a","value":"1"}', '{"cf":"lock","key":"a","value":"2"}', '{"entries":2}'];

test('an export of version 1 is read', async () => {
  expect((await read(Buffer.from(OLD.join('\n')))).map(({ cf }) => cf)).toEqual([undefined, 'lock']);
});

test('a file that is cut at any byte is refused', async () => {
  const file = Buffer.from(LINES.join('\n'));
  for (let end = 1; end < file.length; end++) await expect(read(file.subarray(0, end))).rejects.toThrow(/line \d.*cut/);
});

test('Windows-1252 is refused at its first line that is not UTF-8', async () => {
  await expect(read(Buffer.from(LINES.join('\n'), 'latin1'))).rejects.toThrow(/^line 2 .* not UTF-8/);
});

test.each(['', '\r'])('line ends of CR alone are named, with the end %j', async (end) => {
  await expect(read(Buffer.from(LINES.join('\r') + end))).rejects.toThrow(/^line 1 ends with CR alone.* line ends$/);
});

test.each(['\ufeff', ''])('UTF-16 with the mark %j is refused, in both orders of bytes', async (mark) => {
  const bytes = (): Buffer => Buffer.from(mark + LINES.join('\n'), 'utf16le');
  for (const each of [bytes(), bytes().swap16()])
    await expect(read(each)).rejects.toThrow(/^line 1 .* UTF-16 .* Save the file as UTF-8$/);
});

test.each<[string, string[], RegExp]>([
  ['no lines', [], /is empty/],
  ['a missing line', LINES.toSpliced(2, 1), /^line 3 .* missing/],
  ['a missing last entry', LINES.toSpliced(3, 1), /^line 4 .* missing/],
  ['a missing first line', LINES.slice(1), /^line 1 .* not the first line/],
  ['a repeated line', LINES.toSpliced(2, 0, LINES[1]!), /^line 3 .* repeated/],
  ['a changed value', LINES.with(2, LINES[2]!.replace('caf', 'kaf')), /^line 3 .* checksum/],
  ['a changed timestamp', LINES.with(0, LINES[0]!.replace('7', '8')), /^line 2 .* or the first line/],
  ['a second export', [...LINES, ...LINES], /^line 6 .* after the last line/],
  ['a missing line in version 1', OLD.toSpliced(1, 1), /^line 3 .* missing/],
  ['a repeated line in version 1', OLD.with(2, OLD[1]!), /^line 3 .* repeats/],
  ['a later version', ['{"typekv":3}'], /version 3 of the format/],
  ['a version in quotes', ['{"typekv":"1"}'], /version "1" is not a number/],
  ['other text', OLD.with(1, 'hello'), /^line 2 .* not a JSON object/],
  ['no value', OLD.with(1, '{"key":"a"}'), /its value is neither/],
  ['half of a byte', OLD.with(1, '{"key":{"hex":"0"},"value":""}'), /its key is neither/],
  ['half of a character', OLD.with(1, '{"key":"\\ud800","value":""}'), /surrogate/],
  ['an unknown field', OLD.with(1, '{"cg":"lock","key":"a","value":""}'), /unknown field "cg"/],
  ['an unknown column family', OLD.with(1, '{"cf":"raft","key":"a","value":""}'), /no column family "raft"/],
])('a file with %s is refused', async (_, lines, message) => {
  await expect(read(Buffer.from(`${lines.join('\n')}\n`))).rejects.toThrow(message);
});

import { decodeExactly, decodeText, NotText } from './decode-text';

const TEXT = "const größe = '😀';\n\nsecond line\n";

/** Encodes a text as an editor would save it. `utf16le` and `latin1` are Node's names of encodings. */
const saved = (text: string, mark: readonly number[] = [], encoding: BufferEncoding = 'utf8'): Uint8Array =>
  Buffer.concat([Buffer.from(mark), Buffer.from(text, encoding)]);

const UTF_16 = saved(TEXT, [0xff, 0xfe], 'utf16le');

test.each([
  ['UTF-8', saved(TEXT)],
  ['UTF-8 with a byte-order mark', saved(TEXT, [0xef, 0xbb, 0xbf])],
  ['UTF-16 of Windows', UTF_16],
  ['UTF-16 with the other order of bytes', Buffer.from(UTF_16).swap16()],
  ['line ends of Windows', saved(TEXT.replaceAll('\n', '\r\n'))],
  ['line ends of old Macs', saved(TEXT.replaceAll('\n', '\r'))],
  ['UTF-16 with line ends of Windows', saved(TEXT.replaceAll('\n', '\r\n'), [0xff, 0xfe], 'utf16le')],
])('a text is the same in %s', (_, bytes) => {
  expect([decodeText(bytes), decodeExactly(bytes)]).toEqual([TEXT, TEXT]);
});

test('an empty file is an empty text, with and without a mark', () => {
  expect([
    decodeText(saved('')),
    decodeText(saved('', [0xff, 0xfe])),
    decodeText(saved('', [0xef, 0xbb, 0xbf])),
  ]).toEqual(['', '', '']);
});

test('an unknown byte does not hide the other text: a comment in an old encoding costs nothing', () => {
  expect(decodeText(saved('// Größe\nx', [], 'latin1'))).toBe('// Gr\ufffd\ufffde\nx');
});

test.each([
  ['UTF-16 without a mark', saved(TEXT, [], 'utf16le')],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x41, 0, 0, 0])],
])('%s is refused with the way out', (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow(NotText);
  expect(() => decodeText(bytes)).toThrow('Save it as UTF-8');
});

test('decodeExactly names the line of an invalid byte, and accepts a replacement character that was written', () => {
  expect(() => decodeExactly(saved('a\r\nb\rGröße\nä', [], 'latin1'))).toThrow('line 3 has bytes that are not UTF-8');
  expect(decodeExactly(saved('\ufffd'))).toBe('\ufffd');
});

test('UTF-16 without a mark is not read exactly, even if its first letters are valid UTF-8', () => {
  const bytes = (): Buffer => Buffer.from('Список\nname,id', 'utf16le');
  for (const each of [bytes(), bytes().swap16()]) expect(() => decodeExactly(each)).toThrow('Save it as UTF-8');
});

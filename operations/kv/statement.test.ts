import { text } from 'node:stream/consumers';

import { bytesOf } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import type { Bytes, Data, ScanOptions } from '#server/connect/data';

import { parseStatement } from './statement';

/** Records the calls. Every key has the value "1". */
class Recorded implements Data {
  readonly calls: unknown[][] = [];

  async get(...call: [Bytes]): Promise<Uint8Array> {
    this.calls.push(['get', ...call]);
    return bytesOf('1');
  }

  async put(...call: [Bytes, Bytes]): Promise<void> {
    this.calls.push(['put', ...call]);
  }

  async delete(...call: [Bytes]): Promise<void> {
    this.calls.push(['delete', ...call]);
  }

  async *scan(options?: ScanOptions): AsyncGenerator<KeyValue> {
    this.calls.push(['scan', options]);
    yield { key: bytesOf('a'), value: Uint8Array.of(0xff) };
  }
}

test.each([
  ['get a', ['get', bytesOf('a')], 'a\t1\n'],
  ['put  "two words" "say \\"hi\\""', ['put', bytesOf('two words'), bytesOf('say "hi"')], ''],
  ['put 0x00ff "0x00ff"', ['put', Uint8Array.of(0, 0xff), bytesOf('0x00ff')], ''],
  ['put a ""', ['put', bytesOf('a'), bytesOf('')], ''],
  ['delete a"b', ['delete', bytesOf('a"b')], ''],
  ['scan', ['scan', { limit: 7 }], 'a\t0xff\n'],
  ['scan a b --limit 2', ['scan', { start: bytesOf('a'), end: bytesOf('b'), limit: 2 }], 'a\t0xff\n'],
  ['scan --prefix user/', ['scan', { prefix: bytesOf('user/'), limit: 7 }], 'a\t0xff\n'],
])('%s', async (line, call, output) => {
  const data = new Recorded();
  expect(await text(parseStatement(line, { limit: 7 }).run(data))).toBe(output);
  expect(data.calls).toEqual([call]);
});

test.each([
  ['frob a', "Unknown operation 'frob'"],
  ['constructor', 'Unknown operation'],
  ['put a', 'Usage: put <key> <value>'],
  ['get two words', 'Usage: get <key>'],
  ['get "a\\q"', 'is not a text in double quotes'],
  ['get 0x0', 'is not hexadecimal'],
  ['scan --limit 0', 'whole number above 0'],
  ['scan --hex', '--hex has no effect here'],
  ['scan --limit 1 --limit 2', '--limit has no effect here'],
  ['scan --prefix', '--prefix needs a value'],
])('%s is refused: %s', (line, message) => {
  expect(() => parseStatement(line, { limit: 7 })).toThrow(message);
});

test.each([
  ['put 00ff 0x0102', ['put', Uint8Array.of(0, 0xff), Uint8Array.of(1, 2)], ''],
  ['get 61', ['get', bytesOf('a')], '0x61\t0x31\n'],
  ['scan --prefix 61', ['scan', { prefix: bytesOf('a'), limit: 7 }], '0x61\t0xff\n'],
])('with --hex, all keys and values of %s are hexadecimal', async (line, call, output) => {
  const data = new Recorded();
  expect(await text(parseStatement(line, { limit: 7, hex: true }).run(data))).toBe(output);
  expect(data.calls).toEqual([call]);
});

test('with --hex, a text is refused', () =>
  expect(() => parseStatement('put 00 "hello"', { limit: 7, hex: true })).toThrow('is not hexadecimal'));

test('an operation that only raw data have is refused in a transaction', async () => {
  const withoutDelete = { get: () => Promise.resolve(undefined) } as unknown as Data;
  await expect(text(parseStatement('delete a', {}).run(withoutDelete))).rejects.toThrow('only on raw data');
});

test('a quoted value may have many megabytes', () => {
  expect(parseStatement(`put a "${'a'.repeat(16_000_000)} \\" b"`, { limit: 1 }).isWrite).toBe(true);
});

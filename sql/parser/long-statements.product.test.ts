import { parse } from './parse';

test('more than one million tokens are refused, unless they are many rows of VALUES', () => {
  expect(() => parse(`SELECT 1 IN (1${',1'.repeat(500_000)})`)).toThrow('more than 1000000 tokens');
  expect(() => parse(`INSERT INTO t VALUES (1${',1'.repeat(500_000)})`)).toThrow('more than 1000000 tokens');
  expect(parse(`INSERT INTO t VALUES (1)${',(1)'.repeat(260_000)}`).node.kind).toBe('insert');
});

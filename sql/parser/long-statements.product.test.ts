import { parse } from './parse';

test('more than 1.5 million tokens are refused, unless they are many rows of VALUES', () => {
  expect(() => parse(`SELECT 1 IN (1${',1'.repeat(750_000)})`)).toThrow('more than 1500000 tokens');
  expect(() => parse(`INSERT INTO t VALUES (1${',1'.repeat(750_000)})`)).toThrow('more than 1500000 tokens');
  expect(parse(`INSERT INTO t VALUES (1)${',(1)'.repeat(380_000)}`).node.kind).toBe('insert');
});

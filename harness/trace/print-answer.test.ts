import { bytesOf } from '#kit/bytes';

import { printAnswer, printResult } from './print-answer';

test.each<[string, unknown, string]>([
  ['a value', bytesOf('1'), '"1"'],
  ['what was not found', null, 'nothing'],
  ['no more than that it is done', undefined, 'ok'],
  ['a message that says nothing', { error: '', value: new Uint8Array() }, 'ok'],
  ['a message that only says no', { error: '', accepted: false }, 'accepted false'],
  ['the fields that say something', { error: '', value: bytesOf('1'), notFound: true }, 'value "1", notFound'],
  ['a list', [{ key: bytesOf('a') }, { key: bytesOf('b') }], '[key "a", key "b"]'],
  ['a timestamp', { commitVersion: (1449n << 18n) + 2n, id: 1n << 18n }, 'commitVersion 1449.2, id 262144'],
  ['no empty errors, and no timestamp 0', { done: true, errors: [], minCommitTs: 0n }, 'done'],
  ['a long answer', 'x'.repeat(100), `${'x'.repeat(79)}…`],
])('an answer is printed briefly: %s', (_, answer, line) => {
  expect(printAnswer(answer)).toBe(line);
});

test.each([
  ['propose', 'refused: NotLeader'],
  ['proposeConfChange', 'refused'],
  ['proposeConfChangeV2', 'refused'],
  ['transferLeader', 'no result'],
  ['admin', 'no response'],
  ['rawGet', 'no response'],
  ['kvCommit', 'no response'],
  ['writeBatch', 'ok'],
])('an answer of undefined is "ok" only if the method has no other way to succeed: %s', (method, line) => {
  expect(printResult(undefined, method)).toBe(line);
});

test('a long answer keeps its end, and loses only whole fields', () => {
  const kvs = ['a', 'b', 'c', 'd', 'e', 'f'].map((key, value) => ({ key, value }));
  expect(printAnswer({ kvs })).toBe('kvs [key a, value 0, key b, value 1, …, key e, value 4, key f, value 5]');
});

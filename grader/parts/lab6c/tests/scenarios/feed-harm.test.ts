import { transactionsOf } from '#grader/parts/scenarios/changes/committed-changes';

import { hasWrongChanges, hasWrongTransactions } from './feed-harm';
import { change } from './source-history';

const [A, B, LATER] = [change('a', '1', 4n, 5n), change('b', '1', 4n, 5n), change('a', '2', 7n, 8n)];

test('a missing change is harmful only if the resolved timestamp has reached it', () => {
  expect(hasWrongChanges([A], { changes: [], resolved: 4n }, 0n)).toBe(false);
  expect(hasWrongChanges([A], { changes: [], resolved: 5n }, 0n)).toBe(true);
});

test('a wrong value or an extra change is harmful, unless the change is before the feed', () => {
  expect(hasWrongChanges([A], { changes: [{ ...A, value: undefined }], resolved: 0n }, 0n)).toBe(true);
  expect(hasWrongChanges([], { changes: [A], resolved: 5n }, 4n)).toBe(true);
  expect(hasWrongChanges([], { changes: [A], resolved: 5n }, 5n)).toBe(false);
});

test('a reader is not harmed by a late transaction, or by the order of its keys', () => {
  const expected = transactionsOf([A, B, LATER]);
  const transactions = [{ ...expected[0]!, changes: [B, A] }];
  expect(hasWrongTransactions(expected, { transactions, resolved: 7n })).toBe(false);
  expect(hasWrongTransactions(expected, { transactions, resolved: 8n })).toBe(true);
});

test('a reader is harmed by a part of a transaction, a repeated transaction, and a wrong order', () => {
  const expected = transactionsOf([A, B, LATER]);
  for (const transactions of [transactionsOf([A]), [expected[0]!, ...expected], expected.toReversed()])
    expect(hasWrongTransactions(expected, { transactions, resolved: 0n })).toBe(true);
});

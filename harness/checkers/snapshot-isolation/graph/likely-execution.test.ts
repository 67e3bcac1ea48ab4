import { TransactionHistory } from '../transaction-history';
import { reads, transaction, writes } from '../testing/scripted-transactions';
import type { Transaction } from '../transaction';
import { commitOf, ConstraintGraph, snapshotOf } from './constraint-graph';
import { type LikelyExecution, likelyExecution } from './likely-execution';
import { committedTransactions, versionsOf } from './versions';

function execute(
  transactions: readonly Transaction[],
  preference = transactions.map((_, index) => index),
): LikelyExecution {
  const history = new TransactionHistory(transactions);
  const versions = versionsOf(history, committedTransactions(history));
  const graph = new ConstraintGraph(transactions.map(({ id }) => id));
  for (const { readers } of versions)
    for (const [writer, ofWriter] of readers)
      for (const reader of ofWriter) graph.addEdge(commitOf(writer), snapshotOf(reader), undefined);
  return likelyExecution(graph, versions, preference);
}

/** The order in which the transactions commit, by their ids. */
function commits(transactions: readonly Transaction[], preference?: readonly number[]): number[] {
  const { commitAt, conflict } = execute(transactions, preference && [...preference]);
  expect(conflict).toBeUndefined();
  return transactions.map(({ id }) => id).sort((left, right) => commitAt[left - 1]! - commitAt[right - 1]!);
}

test('a blind write waits for the readers of the version that it replaces, and of the initial state', () => {
  const waiting = [
    transaction(1, [1, 2], [writes('x', '1'), reads('y', '2')]),
    transaction(2, [3, 4], [writes('y', '2')]),
    transaction(3, [5, 6], [reads('x', null), reads('y', '2')]),
  ];
  // Transaction 2 commits first, because 1 and 3 read its write. Transaction 3 comes before 1, because it did not see
  // the write of 1 to x.
  expect(commits(waiting)).toEqual([2, 3, 1]);
});

test('two writers of one key are never open at the same time; write skew, of different keys, is', () => {
  const skew = [
    transaction(1, [1, 2], [reads('x', null), writes('y', '1')]),
    transaction(2, [3, 4], [reads('y', null), writes('x', '2')]),
  ];
  expect(commits(skew).sort((left, right) => left - right)).toEqual([1, 2]);
  const chain = [
    transaction(1, [1, 2], [reads('x', '2'), writes('x', '1')]),
    transaction(2, [3, 4], [reads('x', null), writes('x', '2')]),
  ];
  expect(commits(chain)).toEqual([2, 1]);
});

test('the preference decides between equal candidates', () => {
  const blind = [transaction(1, [1, 2], [writes('x', '1')]), transaction(2, [3, 4], [writes('x', '2')])];
  expect(commits(blind)).toEqual([1, 2]);
  expect(commits(blind, [2, 1])).toEqual([2, 1]);
});

test('an execution in which a version is replaced before its last reader names the two versions', () => {
  const both = (value: string) => [writes('x', value), writes('y', value)];
  const torn = [
    transaction(1, [1, 2], both('1')),
    transaction(2, [3, 4], both('2')),
    transaction(3, [5, 6], [reads('x', '1'), reads('y', '2')]),
  ];
  const { conflict } = execute(torn);
  expect([conflict!.versions.key, conflict!.first, conflict!.second]).toEqual(['x', 0, 1]);
});

/**
 * Goal: an anomaly has its textbook name, the transactions and versions that matter, and a short message. Method:
 * explain one scripted history for each name of an anomaly.
 */
import { reads, transaction, writes } from '../testing/scripted-transactions';
import { checkTimestamps } from '../timestamp-sweep';
import type { Transaction } from '../transaction';
import type { Anomaly } from '#harness/verdict/anomaly';
import { describeAnomaly } from './describe-anomaly';
import { NO_EVIDENCE, type TransactionEvidence } from './evidence';
import { explainAnomaly } from './explain-anomaly';

function explain(transactions: readonly Transaction[], evidence: Partial<TransactionEvidence> = {}): Anomaly {
  const result = checkTimestamps(transactions, { maxSteps: 100_000 });
  if (result.verdict !== 'violation') throw new Error(`expected a violation, found ${result.verdict}`);
  return explainAnomaly(transactions, result, { ...NO_EVIDENCE, ...evidence });
}

const ABORTED = { status: 'aborted' } as const;

const LOST_UPDATE = [
  transaction(1, [1, 3], [reads('x', null), writes('x', '1')]),
  transaction(2, [2, 4], [reads('x', null), writes('x', '2')]),
];
const STALE_READ = [transaction(1, [1, 2], [writes('x', '1')]), transaction(2, [5], [reads('x', null)])];

const NAMES: [string, Transaction[]][] = [
  [
    'dirty write (G0)',
    [
      transaction(1, [1, 3], [writes('x', '1'), writes('y', '1')]),
      transaction(2, [2, 4], [writes('x', '2'), writes('y', '2')]),
      transaction(3, [5], [reads('x', '2'), reads('y', '1')]),
    ],
  ],
  ['write conflict', [transaction(1, [1, 3], [writes('x', '1')]), transaction(2, [2, 4], [writes('x', '2')])]],
  ['aborted read (G1a)', [transaction(1, [1, 2], [writes('x', '1')], ABORTED), transaction(2, [3], [reads('x', '1')])]],
  [
    'intermediate read (G1b)',
    [transaction(1, [1, 2], [writes('x', '1'), writes('x', '2')]), transaction(2, [3], [reads('x', '1')])],
  ],
  [
    'circular information flow (G1c)',
    [
      transaction(1, [1, 3], [writes('x', '1'), reads('y', '2')]),
      transaction(2, [2, 4], [writes('y', '2'), reads('x', '1')]),
    ],
  ],
  ['lost update (P4)', LOST_UPDATE],
  [
    'fractured read',
    [
      transaction(1, [1, 2], [writes('x', '1'), writes('y', '1')]),
      transaction(2, [3], [reads('x', '1'), reads('y', null)]),
    ],
  ],
  [
    'read skew (G-single)',
    [
      transaction(1, [1, 2], [writes('x', '1')]),
      transaction(2, [3, 4], [reads('x', '1'), writes('y', '2')]),
      transaction(3, [5], [reads('y', '2'), reads('x', null)]),
    ],
  ],
  [
    'long fork',
    [
      transaction(1, [1, 5], [writes('x', '1')]),
      transaction(2, [2, 6], [writes('y', '2')]),
      transaction(3, [7], [reads('x', '1'), reads('y', null)]),
      transaction(4, [8], [reads('x', null), reads('y', '2')]),
    ],
  ],
  ['stale read', STALE_READ],
  ['time travel', [STALE_READ[0]!, transaction(3, [3], [reads('x', '1')]), STALE_READ[1]!]],
  ['time travel', [transaction(1, [2, 3], [writes('x', '1')]), transaction(2, [1], [], { beganAt: 20, endedAt: 21 })]],
  ['time travel: a repeated timestamp', [transaction(1, [1], []), transaction(2, [1], [], { beganAt: 4, endedAt: 6 })]],
  ['time travel: a commit before its start', [transaction(1, [2, 1], [writes('x', '1')], { endedAt: 9 })]],
];

describe('an anomaly', () => {
  test.each(NAMES)('has the name “%s”', (name, transactions) => {
    expect(explain(transactions).name).toBe(name);
  });

  test.each(NAMES)('of the name “%s” has a message of at most 8 lines on a terminal', (_, transactions) => {
    const lines = describeAnomaly(explain(transactions)).split('\n');
    // The grader's output has 80 columns, and indents messages by 4.
    expect(lines.reduce((sum, line) => sum + Math.ceil(line.length / 70), 0)).toBeLessThanOrEqual(8);
  });

  test('is a dirty rollback if a rollback has removed the version that a read should have found', () => {
    const rolledBack = transaction(3, [3, 4], [writes('x', '3')], ABORTED);
    const history = [...STALE_READ, rolledBack];
    const anomaly = explain(history, {
      removedBy: (writer, key) => (writer.id === 1 && key === 'x' ? rolledBack : undefined),
    });
    expect(anomaly.name).toBe('dirty rollback');
    expect(anomaly.transactions.map(({ name }) => name)).toContain('client 3, transaction 3');
    expect(anomaly.explanation.join(' ')).toContain('The rollback of client 3, transaction 3 has removed it.');
  });

  test('has the transactions of its cycle, with the versions that they read and wrote', () => {
    const before = transaction(9, [1, 2], [writes('x', '0'), writes('other', '0')]);
    const [first, second] = LOST_UPDATE;
    const reader = (other: Transaction, start: number): Transaction =>
      transaction(other.id, [start, start + 2], [reads('x', '0'), writes('x', String(other.id)), reads('other', '0')]);
    const anomaly = explain([before, reader(first!, 3), reader(second!, 4)]);
    expect(anomaly.transactions.map(({ name, start, commit }) => [name, start, commit])).toEqual([
      ['client 1, transaction 1', '3', '5'],
      ['client 2, transaction 2', '4', '6'],
    ]);
    expect(anomaly.transactions[0]!.operations.map(({ kind, key, version }) => [kind, key, version])).toEqual([
      ['read', '"x"', '2'],
      ['write', '"x"', '5'],
    ]);
    expect(anomaly.versions.map(({ version, writer }) => [version, writer])).toEqual([
      ['2', 'client 9, transaction 9'],
      ['5', 'client 1, transaction 1'],
      ['6', 'client 2, transaction 2'],
    ]);
    expect(anomaly.moments).toEqual(['2', '3', '4', '5', '6']);
  });

  test('marks the one dependency that the timestamps contradict', () => {
    const closing = (transactions: readonly Transaction[]) =>
      explain(transactions).dependencies.filter(({ closes }) => closes);
    expect(closing(LOST_UPDATE)).toMatchObject([{ from: 0, to: 1, kind: 'write-write', key: '"x"' }]);
    expect(closing(STALE_READ)).toMatchObject([{ from: 1, to: 0, kind: 'read-write', key: '"x"' }]);
  });

  test('says what the wrong request met on the key', () => {
    const said = (transactions: readonly Transaction[], state: 'lock' | 'version' | 'nothing'): string =>
      explain(transactions, { foundBy: () => state }).explanation.join(' ');
    expect(said(STALE_READ, 'lock')).toContain('The writer still had its lock on the key');
    expect(said(STALE_READ, 'nothing')).toContain('its commit timestamp is too old');
    expect(said(LOST_UPDATE, 'version')).toContain('the answer must be a write conflict');
  });

  test('has the end of a long value', () => {
    const long = `${'client 1; '.repeat(20)}the end`;
    const anomaly = explain([transaction(1, [1, 2], [writes('x', long)]), transaction(2, [3], [reads('x', null)])]);
    expect(anomaly.versions[0]!.value).toMatch(/^"….{24,30}the end"$/);
  });
});

test('a long message has only the transactions of the dependency that the timestamps contradict', () => {
  const key = (name: string): string => `a long key of the region ${name}`;
  const anomaly = explain(
    [
      transaction(1, [1, 2], [writes(key('x'), '1')]),
      transaction(2, [3, 4], [reads(key('x'), '1'), writes(key('y'), '2')]),
      transaction(3, [5, 6], [reads(key('y'), '2'), writes(key('z'), '3')]),
      transaction(4, [7], [reads(key('z'), '3'), reads(key('x'), null)]),
    ],
    { foundBy: () => 'lock' },
  );
  expect(anomaly.transactions).toHaveLength(4);
  const lines = describeAnomaly(anomaly).split('\n');
  expect(lines.map((line) => /^client \d/.exec(line)?.[0])).toEqual([undefined, 'client 1', 'client 4', undefined]);
  expect(lines.reduce((sum, line) => sum + Math.ceil(line.length / 72), 0)).toBeLessThanOrEqual(8);
});

test('the message has the name, the key, and each transaction with its timestamps, reads and writes', () => {
  expect(describeAnomaly(explain(LOST_UPDATE))).toBe(
    `lost update (P4) of "x"
client 1, transaction 1 (1 to 3): read "x" = nothing, wrote it
client 2, transaction 2 (2 to 4): read "x" = nothing, wrote it
Expected only one of them to commit: each one started before the other one had committed.`,
  );
});

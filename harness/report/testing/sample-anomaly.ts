import type { Anomaly } from '#harness/verdict/anomaly';

/** For tests: a lost update. `text` is in every field that can contain text of a solution. */
export function sampleAnomaly(text = 'a/list'): Anomaly {
  const key = `"${text}"`;
  const transaction = (client: number, start: string, commit: string): Anomaly['transactions'][number] => ({
    name: `client ${client}, transaction 1`,
    start,
    commit,
    status: 'committed',
    operations: [
      { kind: 'read', key, value: `"old ${text}"`, version: '480.0', isWrong: client === 2 },
      { kind: 'write', key, value: `"${client}"`, version: commit, isWrong: false },
    ],
  });
  const dependency = { key, from: 0, to: 1 };
  return {
    name: 'lost update (P4)',
    key,
    transactions: [transaction(1, '482.0', '493.0'), transaction(2, '482.1', '506.0')],
    versions: [
      { key, version: '480.0', value: `"old ${text}"`, writer: 'client 3, transaction 7' },
      { key, version: '493.0', value: '"1"', writer: 'client 1, transaction 1' },
      { key, version: '506.0', value: '"2"', writer: 'client 2, transaction 1' },
    ],
    dependencies: [
      { ...dependency, kind: 'write-write', closes: true },
      {
        ...dependency,
        from: 1,
        to: 0,
        kind: 'read-write',
        closes: false,
      },
    ],
    moments: ['480.0', '482.0', '482.1', '493.0', '506.0'],
    explanation: ['Expected only one of them to commit.'],
  };
}

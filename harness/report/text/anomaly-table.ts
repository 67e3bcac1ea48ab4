import type {
  Anomaly,
  AnomalyDependency,
  AnomalyOperation,
  AnomalyTransaction,
} from '#harness/checkers/snapshot-isolation/explain/anomaly';
import { TIMESTAMPS } from '#harness/report/timestamps';

import { wrapCell } from './wrap';

const TIME_WIDTH = 12;
const COLUMN_WIDTH_MIN = 24;
const MAX_LINES = 8;

/**
 * The transactions of an anomaly: one column per transaction, one row per timestamp. Below it the dependencies; `✗`
 * marks the one that closes the cycle.
 */
export function printAnomaly(anomaly: Anomaly, width: number): string {
  const { name, transactions, moments, dependencies } = anomaly;
  const column = Math.max(
    COLUMN_WIDTH_MIN,
    Math.min(48, Math.floor((width - TIME_WIDTH) / (transactions.length + 1)) - 2),
  );
  const row = (time: string, cells: readonly string[]): string[] => {
    const lines = cells.map((cell) => cell.split('\n').flatMap((text) => wrapCell(text, column, MAX_LINES)));
    const height = Math.max(...lines.map(({ length }) => length));
    return Array.from({ length: height }, (_, i) => {
      const texts = lines.map((cell) => (cell[i] ?? '').padEnd(column + 2));
      return `  ${(i === 0 ? time : '').padEnd(TIME_WIDTH - 2)}${texts.join('')}`.trimEnd();
    });
  };
  const others = moments.some((moment) => otherVersions(anomaly, moment) !== '');
  const titles = [...transactions.map((transaction) => transaction.name), ...(others ? ['other transactions'] : [])];
  const table = moments.flatMap((moment) =>
    row(moment, [
      ...transactions.map((transaction) => cellOf(transaction, moment)),
      ...(others ? [otherVersions(anomaly, moment)] : []),
    ]),
  );
  const order = dependencies.map((dependency) => describeDependency(dependency, transactions));
  return [
    `Transactions: ${name}`,
    ...row('timestamp', titles),
    ...table,
    ...order,
    ...wrapCell(TIMESTAMPS, width - 2, 4).map((line) => `  ${line}`),
  ].join('\n');
}

/** The operations of a transaction at a timestamp: it reads at its start, and its writes appear at its commit. */
function cellOf({ start, commit, status, operations }: AnomalyTransaction, moment: string): string {
  const reads = operations.filter(({ kind }) => kind === 'read').map(describeRead);
  const writes = operations.filter(({ kind }) => kind === 'write').map(describeWrite);
  const unfinished =
    commit === undefined && status !== 'committed'
      ? [status === 'aborted' ? 'is rolled back later' : 'has an unknown outcome']
      : [];
  return [
    ...(start === moment ? ['starts', ...reads, ...unfinished] : []),
    ...(commit === moment ? ['commits', ...writes] : []),
  ].join('\n');
}

function describeRead({ key, value, version, isWrong }: AnomalyOperation): string {
  return `${isWrong ? '✗ ' : ''}reads ${key} = ${value}${version === undefined ? '' : ` (version ${version})`}`;
}

function describeWrite({ key, value }: AnomalyOperation): string {
  return value === 'nothing' ? `deletes ${key}` : `writes ${key} = ${value}`;
}

/** Versions that no transaction of the anomaly has written. */
function otherVersions({ versions, transactions }: Anomaly, moment: string): string {
  const others = versions.filter(
    ({ version, writer }) => version === moment && !transactions.some(({ name }) => name === writer),
  );
  return others.map(({ key, value }) => `commits ${key} = ${value}`).join('\n');
}

function describeDependency(
  { from, to, kind, key, label, closes }: AnomalyDependency,
  transactions: readonly AnomalyTransaction[],
): string {
  const [first, second] = [transactions[from]!.start, transactions[to]!.start];
  return `  ${closes ? '✗' : ' '} ${first} before ${second} (${kind}${key === undefined ? '' : ` ${key}`}): ${label}`;
}

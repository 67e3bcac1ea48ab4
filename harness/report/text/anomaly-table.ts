import type {
  Anomaly,
  AnomalyDependency,
  AnomalyOperation,
  AnomalyTransaction,
} from '#harness/checkers/snapshot-isolation/explain/anomaly';
import { TIMESTAMPS } from '#harness/report/timestamps';

import { wrapCell, wrapText } from './wrap';

const TIME_WIDTH = 12;
const COLUMN_WIDTH_MIN = 24;
const COLUMN_WIDTH_MAX = 48;
const MAX_LINES = 8;

/** A column of the table: a transaction, or all other transactions. */
interface Column {
  readonly title: string;
  /** What happens at a timestamp, in several lines. */
  cell(moment: string): string;
}

/**
 * The transactions of an anomaly: one row per timestamp, and one column per transaction if they fit. Below it the
 * dependencies; `✗` marks the one that closes the cycle.
 */
export function printAnomaly(anomaly: Anomaly, width: number): string {
  const { name, transactions, moments, dependencies } = anomaly;
  const others = { title: 'other transactions', cell: (moment: string) => otherVersions(anomaly, moment) };
  const columns: Column[] = [
    ...transactions.map((one) => ({ title: one.name, cell: (moment: string) => cellOf(one, moment) })),
    ...(moments.some((moment) => others.cell(moment) !== '') ? [others] : []),
  ];
  const each = Math.min(COLUMN_WIDTH_MAX, Math.floor((width - TIME_WIDTH) / columns.length) - 2);
  return [
    `Transactions: ${name}`,
    ...(each < COLUMN_WIDTH_MIN ? asList(columns, moments, width) : asColumns(columns, moments, each)),
    ...dependencies.map((dependency) => wrapText(describeDependency(dependency, transactions), width)),
    ...wrapCell(TIMESTAMPS, width - 2, 4).map((line) => `  ${line}`),
  ].join('\n');
}

function asColumns(columns: readonly Column[], moments: readonly string[], width: number): string[] {
  const titles = columns.map(({ title }) => title);
  const cellsAt = (moment: string): string[] => columns.map((column) => column.cell(moment));
  return [...printRow('timestamp', titles, width), ...moments.flatMap((at) => printRow(at, cellsAt(at), width))];
}

function asList(columns: readonly Column[], moments: readonly string[], width: number): string[] {
  const textAt = (moment: string): string =>
    columns
      .flatMap((column) => (column.cell(moment) === '' ? [] : [`${column.title} ${column.cell(moment)}`]))
      .join('\n');
  return ['  timestamp', ...moments.flatMap((moment) => printRow(moment, [textAt(moment)], width - TIME_WIDTH))];
}

/** @param width the width of each cell */
function printRow(time: string, cells: readonly string[], width: number): string[] {
  const lines = cells.map((cell) => cell.split('\n').flatMap((text) => wrapCell(text, width, MAX_LINES)));
  const height = Math.max(...lines.map(({ length }) => length));
  return Array.from({ length: height }, (_, i) => {
    const texts = lines.map((cell) => (cell[i] ?? '').padEnd(width + 2));
    return `  ${(i === 0 ? time : '').padEnd(TIME_WIDTH - 2)}${texts.join('')}`.trimEnd();
  });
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

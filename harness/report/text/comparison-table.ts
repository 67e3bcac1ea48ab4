import { type ComparedValue, type Comparison, differs, firstDifference } from '#harness/report/story/comparison';
import { wrapCell } from '#harness/report/text/wrap';

/** The width of the titles of the rows, with their margins. */
const TITLE_WIDTH = 12;
const GAP = '  ';

/** A reader sees the difference between values of this length at once. */
const OBVIOUS_MAX = 12;

/** The maximum number of values that are printed below each other. */
const STACKED_MAX = 2;

/**
 * Prints the values side by side, and marks those that differ. If there is no room, it leaves out equal values, and
 * then prints the others below each other. A value that differs is never cut.
 */
export function comparisonLines(comparison: Comparison, width: number): string[] {
  const room = width - TITLE_WIDTH;
  const shown = [...comparison];
  const fits = (): boolean => shown.map(blank).join(GAP).length <= room;
  while (!fits() && shown.some(differs) && !shown.every(differs)) shown.splice(farthestEqual(shown), 1);
  if (fits() && shown.length > 1) return sideBySide(shown);
  return shown.slice(0, STACKED_MAX).flatMap((value) => stacked(value, room));
}

function farthestEqual(values: Comparison): number {
  const distance = (i: number): number => (differs(values[i]!) ? -1 : Math.abs(i - values.findIndex(differs)));
  return [...values.keys()].reduce((farthest, i) => (distance(i) >= distance(farthest) ? i : farthest));
}

/** As many spaces as the column of a value is wide. */
function blank({ label, before = '', expected, yours }: ComparedValue): string {
  return ' '.repeat(Math.max(label.length, before.length, expected.length, yours.length));
}

/** Prints each value as a column. The rows `expected` and `yours` appear even if they are empty. */
function sideBySide(values: Comparison): string[] {
  const row = (cell: (value: ComparedValue) => string): string =>
    values.map((value) => cell(value).padEnd(blank(value).length)).join(GAP);
  const labels = row((value) => value.label);
  const before = row((value) => value.before ?? '');
  const expected = row((value) => value.expected);
  const yours = row((value) => value.yours);
  const marks = row((value) => (differs(value) ? carets(value) : ''));

  const lines: string[] = [];
  if (labels.trim() !== '') lines.push(titled('', labels));
  if (before.trim() !== '') lines.push(titled('before', before));
  lines.push(titled('expected', expected));
  lines.push(titled('yours', yours));
  if (marks.trim() !== '') lines.push(titled('', marks));
  return lines;
}

/** Whether two values are so short, or so different, that a mark would not help. */
function isObvious({ expected, yours }: ComparedValue): boolean {
  const isAlike = expected[0] === yours[0] || expected.at(-1) === yours.at(-1);
  return yours !== '' && (yours.length <= OBVIOUS_MAX || !isAlike);
}

/** Marks the words of `yours` from the first to the last that differ. In a long word, it marks one character. */
function carets(value: ComparedValue): string {
  const { expected, yours } = value;
  const [wanted, found] = [expected.split(' '), yours.split(' ')];
  const first = found.findIndex((word, i) => word !== wanted[i]);
  if (first < 0) return '^'.padStart(yours.length);
  if (found[first]!.length > OBVIOUS_MAX * 2) return '^'.padStart(firstDifference(value) + 1);
  const last = found.findLastIndex((word, i) => i === first || word !== wanted[i + wanted.length - found.length]);
  const start = found.slice(0, first).reduce((length, word) => length + word.length + 1, 0);
  return ' '.repeat(start) + '^'.repeat(Math.max(1, found.slice(first, Math.max(first, last) + 1).join(' ').length));
}

/** Prints one value. Its label stands before it, unless that costs a line. */
function stacked(value: ComparedValue, room: number): string[] {
  const { label, before = '', expected, yours } = value;
  const inlineLabel = label === '' ? '' : `${label}: `;
  const longest = Math.max(before.length, expected.length, yours.length);
  const prefix = inlineLabel.length + longest <= room ? inlineLabel : '';

  const lines: string[] = [];
  if (label !== '' && prefix === '') lines.push(...wrappedRow('', label, room));
  if (before !== '' && before.length <= room) lines.push(...wrappedRow('before', prefix + before, room));
  lines.push(...wrappedRow('expected', prefix + expected, room));
  lines.push(...wrappedRow('yours', prefix + yours, room));
  const isMarked = differs(value) && yours.length <= room && !isObvious(value);
  if (isMarked) lines.push(titled('', ' '.repeat(prefix.length) + carets(value)));
  return lines;
}

/** Prints a text in as many lines as it needs. Only the first line has the title. */
function wrappedRow(title: string, text: string, room: number): string[] {
  if (text.length <= room) return [titled(title, text)];
  return wrapCell(text, room, Infinity).map((line, i) => titled(i === 0 ? title : '', line));
}

function titled(title: string, text: string): string {
  return `${`  ${title}`.padEnd(TITLE_WIDTH)}${text}`.trimEnd();
}

import { aroundDifference } from '#harness/report/story/comparison';

import { wrapText } from './text/wrap';

/** The room for a message beside the number of a step, in a standard terminal. */
const COLUMNS = 75;

const FINDING_LINES_MAX = 14;

/** A sentence, an item or a step with more characters than these quotes a large value. */
const SENTENCE_MAX = 5 * COLUMNS;

/** The line of a message that answers its `Expected`. */
const FOUND = /^ *(?:and )?found[ :]/i;

const STACK_FRAME = /^ +at /;

/**
 * Returns the beginning of a message that fits into `linesMax` lines of a standard terminal. It keeps whole sentences,
 * and a list of indented lines stays with the sentence that introduces it. Only a list that belongs to the first
 * sentence can lose items. The result has at least that sentence, and one item if the sentence ends with a colon, even
 * if they need more room.
 */
export function abridge(message: string, linesMax: number): string {
  const whole = withShortValues(message, linesMax);
  const fits = (end: number): boolean => countLines(whole.slice(0, end)) <= linesMax;
  if (fits(whole.length)) return whole;
  const { parts, items } = findEnds(whole, linesMax);
  const ofFirstPart = [...items.filter((end) => end < (parts[0] ?? Infinity)), parts[0] ?? whole.length];
  return whole.slice(0, parts.findLast(fits) ?? ofFirstPart.findLast(fits) ?? ofFirstPart[0]).trimEnd();
}

/**
 * Like `abridge`, but keeps the finding of a check, because the first sentences may only say what the test did. A
 * finding loses its middle if it would fill a screen by itself.
 */
export function abridgeAfterFinding(whole: string, linesMax: number): string {
  const hasFound = whole.split('\n').some((line) => FOUND.test(line));
  const message = withShortValues(hasFound ? withShortLists(whole, linesMax) : whole, linesMax);
  const finding = findingIn(message);
  const room = Math.max(linesMax, countLines(finding));
  if (room > FINDING_LINES_MAX) return withoutMiddleLines(finding);
  const abridged = abridge(message, room);
  if (abridged.length >= finding.length) return abridged;
  // The marked line stands for a stack that does not fit.
  if (STACK_FRAME.test(message.slice(finding.length + 1))) return finding;
  const fits = (end: number): boolean => countLines(message.slice(0, end)) <= room;
  return message.slice(0, Math.max(findEnds(message, room).items.findLast(fits) ?? 0, finding.length));
}

/**
 * Keeps only one item of each list of a message that needs more than `linesMax` lines. All sentences stay, because any
 * of them can say what is wrong, unless they would fill a screen.
 */
export function abridgeLists(message: string, linesMax: number): string {
  return withoutMiddleLines(withShortValues(withShortLists(message, linesMax), linesMax));
}

/** Keeps both ends of a long sentence: the first says what has happened, and the last often says why. */
export function withoutMiddle(text: string, length = SENTENCE_MAX): string {
  if (text.length <= length) return text;
  const kept = Math.floor(length * 0.4);
  return `${text.slice(0, kept).replace(/ \S{0,20}$/, '')} … ${text.slice(-kept).replace(/^\S{0,20} /, '')}`;
}

function withoutMiddleLines(message: string): string {
  const lines = wrapText(message, COLUMNS).split('\n');
  if (lines.length <= FINDING_LINES_MAX) return message;
  const kept = FINDING_LINES_MAX / 2 - 1;
  return [...lines.slice(0, kept), '…', ...lines.slice(-kept)].join('\n');
}

/** Shortens the sentences that quote large values, if the message needs more than `linesMax` lines. */
function withShortValues(message: string, linesMax: number): string {
  const whole = message.trimEnd();
  if (countLines(whole) <= linesMax) return whole;
  const compared = whole.replace(
    /\b(expected +)(.+?)([,;.]?\s+found:? +)(.+?)(?=\. |\.?$)/im,
    (all, lead: string, expected: string, link: string, found: string) =>
      all.length <= SENTENCE_MAX ? all : lead + shortenBoth(expected, found).join(link),
  );
  const shorten = (line: string): string => line.replace(/.+?(?:\. |$)/g, (sentence) => withoutMiddle(sentence));
  // The code of a syntax error and its marks must keep their columns.
  return compared.replace(/^(?! +(?:\d+ \||:) ).+/gm, shorten);
}

/** Shortens two values that begin alike to the place at which they differ. `expected` may begin with their name. */
function shortenBoth(expected: string, found: string): [string, string] {
  const start = expected.indexOf(found.slice(0, COLUMNS / 3));
  if (start < 0 || start > COLUMNS) return [withoutMiddle(expected, 2 * COLUMNS), withoutMiddle(found, 2 * COLUMNS)];
  const short = aroundDifference({ label: '', expected: expected.slice(start), yours: found });
  return [expected.slice(0, start) + short.expected, short.yours];
}

/** Keeps the first item of each list. Of an expected list and a found one, it keeps the first items that differ. */
function withShortLists(message: string, linesMax: number): string {
  const whole = message.trimEnd();
  if (countLines(whole) <= linesMax) return whole;
  const lists: { lead: string; items: string[] }[] = [];
  for (const line of whole.split('\n')) {
    if (isItem(line) && !FOUND.test(line) && lists.length > 0) lists.at(-1)!.items.push(line);
    else lists.push({ lead: line, items: [] });
  }

  const shown = lists.map(({ items }) => (items.length > 1 ? [`${items[0]}; …`] : items));
  for (const [i, { lead, items }] of lists.entries()) {
    const expected = lists[i - 1]?.items ?? [];
    if (FOUND.test(lead) && items.length > 0 && expected.length > 0)
      shown.splice(i - 1, 2, ...differentItems(expected, items).map((item) => [item]));
  }
  return lists.flatMap(({ lead }, i) => [lead, ...shown[i]!]).join('\n');
}

/** One line for each of two lists, with its item at the first position at which they differ. */
function differentItems(expected: readonly string[], found: readonly string[]): string[] {
  const longer = expected.length > found.length ? expected : found;
  const at = [...longer.keys()].find((i) => expected[i] !== found[i]) ?? 0;
  const lists = [expected, found];
  const [one, other] = lists.map((items) => items[at]?.trim() ?? 'nothing more');
  return shortenBoth(one!, other!).map((item, i) => {
    if (item.startsWith('…')) return `  ${item}`;
    if (at > 0) return `  …; ${item}`;
    return lists[i]!.length > 1 ? `  ${item}; …` : `  ${item}`;
  });
}

function isItem(line = ''): boolean {
  return line.startsWith(' ');
}

/**
 * The **finding** is the first line with the first item of its list. If a later line introduces the first list, that
 * list is background, and the finding ends before that line. But it always includes the line `Found` with its first
 * item, and the text of an error above its stack.
 */
export function findingIn(message: string): string {
  const lines = message.trimEnd().split('\n');
  const firstItem = lines.findIndex((line, i) => i > 0 && isItem(line));
  if (firstItem < 0) return lines.join('\n');
  const ends = [firstItem === 1 ? 2 : firstItem - 1];
  const found = lines.findIndex((line) => FOUND.test(line));
  if (found >= 0) ends.push(found + (isItem(lines[found + 1]) ? 2 : 1));
  const frame = lines.findIndex((line) => STACK_FRAME.test(line));
  if (frame > 0 && !lines[frame - 1]!.endsWith(':')) ends.push(frame);
  return lines.slice(0, Math.max(...ends)).join('\n');
}

/** The number of lines that a message needs in a standard terminal. */
export function countLines(message: string): number {
  return wrapText(message, COLUMNS).split('\n').length;
}

/** The positions in the first lines at which a sentence ends with its list, and those at which only an item ends. */
function findEnds(message: string, linesMax: number): { parts: number[]; items: number[] } {
  const [parts, items]: [number[], number[]] = [[], []];
  const lines = message.split('\n');
  const sentences = new Intl.Segmenter('en', { granularity: 'sentence' });
  let start = 0;
  for (const [i, line] of lines.slice(0, linesMax + 1).entries()) {
    if (!isItem(line))
      for (const { index } of sentences.segment(line.slice(0, (linesMax + 1) * COLUMNS * 2)))
        if (index > 0) parts.push(start + line.slice(0, index).trimEnd().length);
    if (!isItem(lines[i + 1])) parts.push(start + line.length);
    else if (isItem(line) || !line.endsWith(':')) items.push(start + line.length);
    start += line.length + 1;
  }
  return { parts, items };
}

import { wrapText } from './text/wrap';

/** The room for a message beside the number of a step, in a standard terminal. */
const COLUMNS = 75;

const FINDING_LINES_MAX = 20;

/**
 * Returns the beginning of a message that fits into `linesMax` lines of a standard terminal. It keeps whole sentences,
 * and a list of indented lines stays with the sentence that introduces it. Only a list that belongs to the first
 * sentence can lose items. The result has at least that sentence, and one item if the sentence ends with a colon, even
 * if they need more room.
 */
export function abridge(message: string, linesMax: number): string {
  const whole = message.trimEnd();
  const fits = (end: number): boolean => countLines(whole.slice(0, end)) <= linesMax;
  if (fits(whole.length)) return whole;
  const { parts, items } = findEnds(whole, linesMax);
  const ofFirstPart = [...items.filter((end) => end < (parts[0] ?? Infinity)), parts[0] ?? whole.length];
  return whole.slice(0, parts.findLast(fits) ?? ofFirstPart.findLast(fits) ?? ofFirstPart[0]).trimEnd();
}

/**
 * Like `abridge`, but keeps the finding of a check, because the first sentences may only say what the test did. A
 * finding is cut only if it would fill a screen by itself.
 */
export function abridgeAfterFinding(message: string, linesMax: number): string {
  const finding = findingIn(message);
  const lines = countLines(finding);
  const room = Math.max(linesMax, Math.min(lines, FINDING_LINES_MAX));
  const abridged = abridge(message, room);
  if (abridged.length >= finding.length || lines > room) return abridged;
  const fits = (end: number): boolean => countLines(message.slice(0, end)) <= room;
  return message.slice(0, findEnds(message, room).items.findLast(fits) ?? finding.length);
}

/**
 * Keeps only the first item of each list of a message that needs more than `linesMax` lines. All sentences stay,
 * because any of them can say what is wrong, unless they would fill a screen.
 */
export function abridgeLists(message: string, linesMax: number): string {
  const whole = message.trimEnd();
  if (countLines(whole) <= linesMax) return whole;
  const lines = whole.split('\n').flatMap((line, i, all) => {
    if (!isItem(line)) return line;
    if (isItem(all[i - 1])) return [];
    return isItem(all[i + 1]) ? `${line}; …` : line;
  });
  return abridge(lines.join('\n'), FINDING_LINES_MAX);
}

function isItem(line = ''): boolean {
  return line.startsWith(' ');
}

/**
 * The **finding** is the first line with the first item of its list. If a later line introduces the first list, that
 * list is background, and the finding ends before that line.
 */
function findingIn(message: string): string {
  const lines = message.trimEnd().split('\n');
  const firstItem = lines.findIndex((line, i) => i > 0 && line.startsWith(' '));
  if (firstItem < 0) return lines.join('\n');
  return lines.slice(0, firstItem === 1 ? 2 : firstItem - 1).join('\n');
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

/** Shortens failure messages about requests with very many keys: they show the first difference instead of all keys. */
import { indented } from '#grader/parts/scenarios/describe';
import { quantity } from '#kit/quantity';

const LINES_MAX = 40;
const LENGTH_MAX = 1_500;
/** The longest list that is shown in full. In longer lists a difference is hard to spot. */
const PARTS_MAX = 12;

/** The first lines of a list, and how many follow. An empty list is `nothing`. */
export function indentedSome(lines: readonly string[]): string {
  const more = lines.length > LINES_MAX ? [`… and ${quantity(lines.length - LINES_MAX, 'more line')}`] : [];
  return indented([...lines.slice(0, LINES_MAX), ...more].join('\n') || 'nothing');
}

/** The beginning and the end of a long text. */
export function shortened(text: string): string {
  return text.length <= LENGTH_MAX ? text : `${text.slice(0, 200)} … ${text.slice(-100)}`;
}

/** Formats the difference between two described responses, whose parts are separated by semicolons. */
export function compareResponses(expected: string, found: string): string {
  const [left, right] = [expected.split('; '), found.split('; ')];
  const isShort = expected.length <= LENGTH_MAX && found.length <= LENGTH_MAX && left.length <= PARTS_MAX;
  if (isShort) return `Expected ${expected}.\nFound ${found}.`;
  const same = left.findIndex((part, i) => part !== right[i]);
  const first = same < 0 ? left.length : same;
  return (
    `Expected a list of ${left.length}, found one of ${right.length}. The first difference is number ${first + 1}:\n` +
    `Expected ${left[first] ?? 'the end of the list'}.\nFound ${shortened(right[first] ?? 'the end of the list')}.`
  );
}

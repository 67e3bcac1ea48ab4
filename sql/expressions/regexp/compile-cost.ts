/**
 * Estimates the work that RE2 needs to compile a pattern, which a short pattern does not bound. RE2 copies the operand
 * of a counted repetition, and looks up the other case of each character in a range. The unit is one instruction.
 */

const ESCAPE = /\\Q[^]*?(?:\\E|$)|\\[pPx]\{[^{}]*\}|\\[^]/u;
/** The end is optional, so that the search never backtracks. */
const CLASS = /\[\^?\]?(?:\[:\^?\w+:\]|\\[^]|[^\]\\])*\]?/u;
const COUNTS = /\{(\d+)(?:,(\d*))?\}/u;
const FLAGS = /\(\?[\w-]*\)/u;
const TOKEN = new RegExp(`${ESCAPE.source}|${CLASS.source}|${COUNTS.source}|${FLAGS.source}|[^]`, 'gu');
/** A repetition after an operator, flags or an empty quotation applies to the operand before them. */
const NO_OPERAND = /^(?:[*+?]|\(\?.*|\\Q\\E)$/;
const RANGE_END = /-(?:\\x\{([\da-fA-F]+)\}|([^\0-\x7f]))/gu;
/** The spaces, `Z`, have only a few ranges. */
const PROPERTY = /\\[pP](?!\{Z)/g;

/** As measured, in relation to an instruction. */
const PROPERTY_COST = 200;
const CHARACTERS_PER_INSTRUCTION = 8;
/** No later character has another case. */
const LAST_CASED = 0x1e943;
/** RE2 refuses a larger count. */
const COUNT_MAX = 1_000;

export function compileCost(pattern: string): number {
  let cost = instructionsOf(pattern) + PROPERTY_COST * countProperties(pattern);
  for (const [, digits, character] of pattern.matchAll(RANGE_END)) {
    const end = digits === undefined ? character!.codePointAt(0)! : parseInt(digits, 16);
    cost += Math.min(end, LAST_CASED) / CHARACTERS_PER_INSTRUCTION;
  }
  return cost;
}

/** Counts the Unicode properties, such as `\p{L}`. Each of them stands for up to several hundred ranges. */
export function countProperties(pattern: string): number {
  return pattern.match(PROPERTY)?.length ?? 0;
}

function instructionsOf(pattern: string): number {
  const groupStarts: number[] = [];
  let [total, operandStart] = [0, 0];
  for (const [token, min, max] of pattern.matchAll(TOKEN)) {
    if (min !== undefined) total += (total - operandStart) * Math.min(Number(max || min), COUNT_MAX);
    else if (token === '(') groupStarts.push(total++);
    else if (token === ')') operandStart = groupStarts.pop() ?? 0;
    else if (NO_OPERAND.test(token)) total++;
    else {
      total += token.startsWith('\\Q') ? token.length : 1;
      operandStart = total - 1;
    }
  }
  return total;
}

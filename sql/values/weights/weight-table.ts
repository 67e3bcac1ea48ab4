/**
 * A weight table gives each code point a list of 16-bit weights. Texts compare by the weights of their characters.
 * Stored keys consist of weights, so a table must never change, and must not depend on the Unicode version of Node.
 *
 * A table is a list of runs that covers all code points in order. A run is written as the weights of its first code
 * point, in base 36, joined by `.`. Each is the difference to the latest weight at the same position of an earlier run.
 * `_` stands for no weights. A suffix `=n` adds n code points with the same weights, and `+n` adds n code points whose
 * last weight rises by one.
 */
interface Run {
  readonly start: number;
  readonly weights: readonly number[];
  readonly step: number;
}

export const RADIX = 36;

function parseRuns(table: string): readonly Run[] {
  const latest: number[] = [];
  let next = 0;
  return table
    .trim()
    .split(/\s+/)
    .map((token) => {
      const [differences = '', more = '0'] = token.split(/[+=]/);
      const weights = (differences === '_' ? [] : differences.split('.')).map(
        (difference, i) => (latest[i] = (latest[i] ?? 0) + parseInt(difference, RADIX)),
      );
      const start = next;
      next += 1 + parseInt(more, RADIX);
      return { start, weights, step: token.includes('+') ? 1 : 0 };
    });
}

function weightsIn({ start, weights, step }: Run, codePoint: number): readonly number[] {
  return weights.map((weight, i) => (i === weights.length - 1 ? weight + step * (codePoint - start) : weight));
}

function findRun(runs: readonly Run[], codePoint: number): Run {
  let [low, high] = [0, runs.length - 1];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (runs[middle]!.start <= codePoint) low = middle;
    else high = middle - 1;
  }
  return runs[low]!;
}

/** A weight as a character. Surrogates have no UTF-8 form, so higher weights skip them. */
function characterOfWeight(weight: number): string {
  return String.fromCodePoint(weight < 0xd800 ? weight : weight + 0x800);
}

/** Returns a function that maps a text to its weights, one character per weight. It parses the table on first use. */
export function weightFunction(table: string): (text: string) => string {
  let runs: readonly Run[] | undefined;
  return byCharacter((codePoint) => {
    runs ??= parseRuns(table);
    return weightsIn(findRun(runs, codePoint), codePoint).map(characterOfWeight).join('');
  });
}

/** The most arguments of one call of `String.fromCharCode`. */
const CHUNK_UNITS = 8_192;

/** Returns a function that replaces each character of a text. It caches the replacements. */
export function byCharacter(lookUp: (codePoint: number) => string): (text: string) => string {
  const replacementOf = cachedByCodePoint(lookUp);
  return (text) => {
    // Appending each replacement to a string would be slower, and V8 would keep a node of 32 bytes for each.
    let replaced = '';
    const units: number[] = [];
    for (let i = 0; i < text.length; i++) {
      const codePoint = text.codePointAt(i)!;
      if (codePoint > 0xffff) i++;
      const replacement = replacementOf(codePoint);
      for (let j = 0; j < replacement.length; j++) units.push(replacement.charCodeAt(j));
      if (units.length >= CHUNK_UNITS) replaced += String.fromCharCode(...units.splice(0));
    }
    return replaced + String.fromCharCode(...units);
  };
}

/** Only the Basic Multilingual Plane is cached, which bounds the memory. */
export function cachedByCodePoint(lookUp: (codePoint: number) => string): (codePoint: number) => string {
  const ofAscii = new Array<string | undefined>(128).fill(undefined);
  const others = new Map<number, string>();
  return (codePoint) => {
    if (codePoint < 128) return (ofAscii[codePoint] ??= lookUp(codePoint));
    const found = others.get(codePoint);
    if (found !== undefined) return found;
    const computed = lookUp(codePoint);
    if (codePoint <= 0xffff) others.set(codePoint, computed);
    return computed;
  };
}

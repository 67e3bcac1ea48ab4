/** Compares the output that a page shows with the output of a real run. */

/** The text that differs from run to run. Any match of a pattern equals any other match. */
const VARYING: readonly RegExp[] = [
  /(?<=\bprocess )\d+/g,
  /\b\d+(?:\.\d+)? m?s\b/g,
  /\bstore \d+ is leader in term \d+/g,
  /\bstore \d+ (?=was killed)/g,
  // A timestamp of a transaction.
  /\b\d{18,}\b/g,
  // The address of the status page.
  /http:\/\/127\.0\.0\.1:\d+\/#\S+/g,
  // In a row of `cluster status`: the process, whether the store is the scheduler, and how many regions it leads.
  /(?<=^\d+ [\d.]+:\d+ )\d+(?= up)/g,
  /(?<=^\d+ [\d.]+:\d+ \S+ up)(?:, scheduler)?(?= \d)/g,
  /(?<=^\d+ [\d.]+:\d+ \S+ up\S* \d+ )\d+$/g,
];

/** What a command says on a busy machine. */
const WAITING = /^(?:Still w|W)aiting for | \.\.\. \d+ s$/;
/** A cluster cannot tell a slow election from a bug, so these hints can follow a line of `WAITING`. */
const HINT = /^The cause may be a bug in your |^If labs 1 to 4 pass|^Wrong code may have /;

export interface Comparison {
  /** More patterns for text that differs from run to run, with the flag `g`. */
  readonly varying?: readonly RegExp[];
  /** Whether the page shows the whole output, except where it has a line `…`. Otherwise, any lines may be left out. */
  readonly isWhole?: boolean;
}

/**
 * Searches the output for the shown lines, in their order. Empty lines do not count.
 * @returns a sentence about the first difference; `undefined` if there is none
 */
export function difference(
  shown: readonly string[],
  printed: string,
  { varying = [], isWhole = false }: Comparison = {},
): string | undefined {
  const plain = (line: string): string => normalize(line, [...VARYING, ...varying]);
  const lines = printed.split('\n');
  const hasWaited = lines.some((line) => WAITING.test(line));
  const rest = lines.filter((line) => line.trim() !== '' && !WAITING.test(line) && !(hasWaited && HINT.test(line)));
  let maySkip = !isWhole;
  for (const line of shown.filter((text) => text.trim() !== '')) {
    if (line.trim() === '…') {
      maySkip = true;
      continue;
    }
    const pieces = plain(line).split(/ ?… ?/);
    const pattern = new RegExp(`^${pieces.map((piece) => piece.replace(/[^\w\s]/g, '\\$&')).join('.*')}$`);
    const at = rest.findIndex((candidate) => pattern.test(plain(candidate)));
    if (at < 0) return `The page shows a line that was not printed: ${line}`;
    if (at > 0 && !maySkip) return `The page lacks a line that was printed: ${rest[0]}`;
    rest.splice(0, at + 1);
    maySkip = !isWhole;
  }
  return rest.length > 0 && !maySkip ? `The page lacks a line that was printed: ${rest[0]}` : undefined;
}

function normalize(line: string, varying: readonly RegExp[]): string {
  const squeezed = line
    .replace(/-{4,}|─+/g, '-')
    .replace(/\s+/g, ' ')
    .trim();
  return varying.reduce((text, pattern) => text.replace(pattern, '*'), squeezed);
}

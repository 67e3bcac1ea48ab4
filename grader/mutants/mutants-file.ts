/**
 * Reads and writes `.mutants` files. Each holds the mutants (or the variations) of one source file:
 *
 *     @ reference/lab1/raw-api.ts
 *
 *     ## limit-off-by-one  killed by lab1/scan-bounds seed 1
 *     The description, in one or more lines.
 *     @
 *     -  while (pairs.length < limit) {
 *     +  while (pairs.length <= limit) {
 *     @ reference/lab1/storage.ts
 *      a line of context in another file
 *     +an added line
 *
 * The first line names the source. Each edit begins with `@`, followed by a path if it changes another file.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { removeIfExists } from '#server/system/files';
import { isForeign, listNames } from '#server/system/list-files';

import { designsFolder } from './designs';
import type { Edit } from './edits';

/** The test and seed that killed a mutant before. `zoo --quick` replays only these. */
export interface KnownKill {
  readonly test: string;
  /** The seed that killed the mutant; `null` for a test on real sockets. */
  readonly seed: number | null;
}

/**
 * Whether a mutant can lose data or give a wrong answer, judged from its code alone. A `detail` is harmless, and also
 * fails at most two tests: see `Detail`. `zoo --labels` checks it.
 */
export type HarmLabel = 'harmful' | 'harmless' | 'detail' | 'unclear';

/**
 * A small change to the reference, or to another design of a part, that makes it wrong. A student could make the same
 * mistake. A mutant of the production suite changes given code instead.
 */
export interface Mutant {
  /** The mutant's id, for example `lab1/delete-does-nothing`. */
  readonly id: string;
  /** The folder of the part, or of the suite. */
  readonly part: string;
  readonly name: string;
  /** Describes the bug, and how a student might write it. */
  readonly description: string;
  readonly label?: HarmLabel;
  readonly kill?: KnownKill;
  readonly edits: readonly Edit[];
  /** The `.mutants` file that holds it. */
  readonly file: string;
}

export const MUTANT_NAME = /^[a-z0-9][a-z0-9-]*$/;
const HEADING = /^## (\S+)(?: +(harmful|harmless|detail|unclear))?(?: +killed by (\S+)(?: seed (\d+))?)? *$/;

/**
 * The mutants in the folder of one part, in the order of their names.
 *
 * @throws UsageError if a file is malformed, or a name occurs twice
 */
export function readMutantsFolder(folder: string): readonly Mutant[] {
  const names = existsSync(folder) ? listNames(folder).filter((name) => !isForeign(name)) : [];
  const patch = names.find((name) => name.endsWith('.patch'));
  if (patch !== undefined)
    throw new UsageError(
      `${shown(join(folder, patch))}: a patch is not read here. Import it from elsewhere with zoo --import FILE.`,
    );
  const files = names.filter((name) => name.endsWith('.mutants'));
  const mutants = files.flatMap((name) => readMutantsFile(join(folder, name))).sort(byName);
  const twice = mutants.findIndex(({ name }, i) => name === mutants[i + 1]?.name);
  if (twice < 0) return mutants;
  const places = mutants.slice(twice, twice + 2).map(({ edits }) => edits[0]!.origin);
  throw new UsageError(`${places.join(' and ')}: two mutants are named ${mutants[twice]!.name}. Rename one.`);
}

/** Names are ordered like file names with an extension: `vote-twice` comes before `vote`. Samples rely on the order. */
function byName(a: Mutant, b: Mutant): number {
  return a.name === b.name ? 0 : `${a.name}.` < `${b.name}.` ? -1 : 1;
}

function shown(file: string): string {
  return relative(PROJECT_ROOT, file).replaceAll(sep, '/');
}

/**
 * @param file a path that ends like `lab1/mutants/raw-api.mutants`, which names the part
 * @throws UsageError if the file is malformed
 */
export function readMutantsFile(file: string): readonly Mutant[] {
  const [part, path] = [basename(dirname(dirname(file))), shown(file)];
  const lines = readUserText(file, path)
    .split('\n')
    .map((text, i) => ({ text, origin: `${path}:${i + 1}` }));
  const [preamble, sections] = splitBefore(lines, '##');
  const source = /^@ (\S+) *$/.exec(lines[0]!.text)?.[1];
  if (source === undefined)
    fail(lines[0]!, 'the first line must name the source, as in "@ reference/lab1/raw-api.ts".');
  const stray = preamble.slice(1).find(({ text }) => text !== '');
  if (stray !== undefined) fail(stray, 'expected a mutant, which begins with "## NAME".');
  return sections.map(([heading, ...rest]) => {
    const [, name = '', label, test, seed] = HEADING.exec(heading!.text) ?? [];
    if (!MUTANT_NAME.test(name))
      fail(
        heading!,
        'expected "## NAME" or "## NAME  killed by TEST seed N". A name has only a-z, 0-9 and -. ' +
          'One of the labels harmful, harmless, detail and unclear may follow it.',
      );
    const [description, edits] = splitBefore(rest, '@');
    if (edits.length === 0) fail(heading!, `${name} has no edit. Begin each edit with a line "@".`);
    return {
      id: `${part}/${name}`,
      part,
      name,
      description: description
        .map(({ text }) => text)
        .join('\n')
        .trim(),
      label: label as HarmLabel | undefined,
      kill: test === undefined ? undefined : { test, seed: seed === undefined ? null : Number(seed) },
      edits: edits.map((edit) => parseEdit(edit, source)),
      file,
    };
  });
}

interface Line {
  readonly text: string;
  /** `file:line` */
  readonly origin: string;
}

/** @returns the lines before the first one that begins with `mark`, and the sections that begin with such a line */
function splitBefore(lines: readonly Line[], mark: string): readonly [Line[], Line[][]] {
  const sections: Line[][] = [[]];
  for (const line of lines) {
    if (line.text.startsWith(mark)) sections.push([]);
    sections.at(-1)!.push(line);
  }
  return [sections[0]!, sections.slice(1)];
}

function parseEdit([first, ...body]: readonly Line[], source: string): Edit {
  const [matched, path = source] = /^@(?: (\S+))? *$/.exec(first!.text) ?? [];
  if (matched === undefined) fail(first!, 'expected "@" or "@ PATH". An edit has no line numbers.');
  while (body.at(-1)?.text.trim() === '') body.pop();
  const stray = body.find(({ text }) => /^[^-+ ]/.test(text));
  if (stray !== undefined) fail(stray, 'a line of an edit must begin with "-", "+" or a space.');
  if (!body.some(({ text }) => /^[-+]/.test(text))) fail(first!, 'the edit changes nothing. Add a "-" or "+" line.');
  // Editors remove the space of an empty context line.
  return { path, lines: body.map(({ text }) => text || ' '), origin: first!.origin };
}

function fail({ origin }: Line, problem: string): never {
  throw new UsageError(`${origin}: ${problem}`);
}

/** The text of a file with these mutants. */
export function formatMutants(mutants: readonly Mutant[]): string {
  const source = mutants[0]!.edits[0]!.path;
  const sections = mutants.toSorted(byName).map((mutant) => formatMutant(mutant, source));
  return `@ ${source}\n\n${sections.join('\n\n')}\n`;
}

function formatMutant(mutant: Mutant, source: string): string {
  const { description, edits } = mutant;
  const lines = [formatHeading(mutant)];
  if (description !== '') lines.push(description);
  for (const edit of edits) {
    lines.push(edit.path === source ? '@' : `@ ${edit.path}`);
    // An empty context line is written without its space, which editors would remove.
    for (const line of edit.lines) lines.push(line === ' ' ? '' : line);
  }
  return lines.join('\n');
}

function formatHeading({ name, label, kill }: Mutant): string {
  const start = label === undefined ? `## ${name}` : `## ${name}  ${label}`;
  if (kill === undefined) return start;
  if (kill.seed === null) return `${start}  killed by ${kill.test}`;
  return `${start}  killed by ${kill.test} seed ${kill.seed}`;
}

/** The name of the file for the mutants of a source: `raw-api.mutants`, `cluster.store.peer.mutants`. */
export function mutantsFileName(source: string): string {
  const inPart = source.replace(new RegExp(`^(?:reference/[^/]+|${designsFolder('[^/]+')})/`), '');
  return `${inPart.replace(/\.ts$/, '').replaceAll('/', '.')}.mutants`;
}

/**
 * Adds a mutant to the file of the source that it edits first. Its old version is removed from `mutant.file`.
 *
 * @returns the file that holds it
 */
export function saveMutant(mutant: Mutant): string {
  const file = join(dirname(mutant.file), mutantsFileName(mutant.edits[0]!.path));
  mkdirSync(dirname(file), { recursive: true });
  for (const each of new Set([file, mutant.file])) {
    const others = existsSync(each) ? readMutantsFile(each).filter(({ name }) => name !== mutant.name) : [];
    const mutants = each === file ? [mutant, ...others] : others;
    if (mutants.length > 0) writeFileSync(each, formatMutants(mutants));
    else removeIfExists(each);
  }
  return file;
}

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { SUITES } from '#grader/catalogue/suite-list';
import { isForeign } from '#harness/workers/loader/similar-names';
import { decodeText } from '#kit/decode-text';

/** The folders with given code that the mutants of the production suite change. */
export const GIVEN_FOLDERS: readonly string[] = ['cluster', 'sql'];

/** @param path relative to the project's root, with `/` */
export function isGivenCode(path: string): boolean {
  return GIVEN_FOLDERS.some((folder) => path.startsWith(`${folder}/`));
}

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
  /** Describes the bug, and how a student might write it: the lines above the patch. */
  readonly description: string;
  /** A unified diff against the project's root. */
  readonly file: string;
}

/** All mutants of the zoo, in the order of parts and names. */
export function findMutants(): readonly Mutant[] {
  return [...new Set(SUITES.map(({ folder }) => folder))].flatMap(mutantsOf);
}

function mutantsOf(part: string): Mutant[] {
  const folder = join(__dirname, part);
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder).filter((file) => file.endsWith('.patch') && !isForeign(file));
  return files.sort().map((file) => readMutant(part, file.replace(/\.patch$/, ''), join(folder, file)));
}

function readMutant(part: string, name: string, file: string): Mutant {
  const [description] = decodeText(readFileSync(file)).split(/^(?:diff|---) /m);
  return { id: `${part}/${name}`, part, name, description: description!.trim(), file };
}

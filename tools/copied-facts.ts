/** Pages repeat some facts of the code: the generated tables, and the number of mutants. This finds stale copies. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Finding } from '#cli/checkout';
import { DOCUMENTS } from '#cli/docs/navigation';
import { PROJECT_ROOT } from '#grader/root';
import { findMutants } from '#grader/zoo/mutants';
import { decodeText } from '#kit/decode-text';
import { COURSE_PARTS, PARTS, type Part } from '#kit/parts';

import { withTables } from './site/table-copies';

/** @param read returns the text of a page */
export function checkCopiedFacts(read = readPage): Finding[] {
  return [...DOCUMENTS.flatMap((file) => checkTables(file, read(file))), ...checkMutantCounts(read('README.md'))];
}

/** A missing page counts as empty, because the check of its part reports it. */
function readPage(file: string): string {
  const path = join(PROJECT_ROOT, file);
  return existsSync(path) ? decodeText(readFileSync(path)) : '';
}

function checkTables(file: string, page: string): Finding[] {
  if (withTables(page) === page) return [];
  return [{ where: file, problem: 'a generated table is out of date', action: 'run npx typekv docs' }];
}

function checkMutantCounts(readme: string): Finding[] {
  const mutants = findMutants();
  const count = (parts: readonly Part[]): number =>
    mutants.filter(({ part }) => parts.some(({ folder }) => folder === part)).length;
  const [inLabs, required] = [count(PARTS), count(COURSE_PARTS)];
  const phrases = [
    `kill ${format(inLabs)} mutants`,
    `${format(required)} in the four labs`,
    `${format(inLabs - required)} in the optional ones`,
    `kills ${format(mutants.length - inLabs)} more`,
  ];
  const text = readme.replaceAll(/\s+/g, ' ');
  return phrases
    .filter((phrase) => !text.includes(` ${phrase}`))
    .map((phrase) => ({ where: 'README.md', problem: 'a number of mutants is wrong', action: `write "${phrase}"` }));
}

function format(count: number): string {
  return count.toLocaleString('en-US');
}

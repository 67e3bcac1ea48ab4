/** Pages repeat some facts of the code: the generated tables, and the number of mutants. This finds stale copies. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Finding } from '#cli/checkout';
import { DOCUMENTS } from '#cli/docs/navigation';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS } from '#kit/parts';

import { withTables } from './site/table-copies';

/** @param read returns the text of a page */
export function checkCopiedFacts(read = readPage): Finding[] {
  return [...DOCUMENTS.flatMap((file) => checkTables(file, read(file))), ...checkMutantCount(read('README.md'))];
}

/** A missing page counts as empty, because the check of its part reports it. */
function readPage(file: string): string {
  const path = join(PROJECT_ROOT, file);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

function checkTables(file: string, page: string): Finding[] {
  if (withTables(page) === page) return [];
  return [{ where: file, problem: 'a generated table is out of date', action: 'run npx typekv docs' }];
}

/** The README rounds the number to hundreds. */
function checkMutantCount(readme: string): Finding[] {
  const count = findMutants().filter(({ part }) => PARTS.some(({ folder }) => folder === part)).length;
  const phrase = `kill about ${(Math.round(count / 100) * 100).toLocaleString('en-US')} mutants`;
  if (readme.replaceAll(/\s+/g, ' ').includes(phrase)) return [];
  return [{ where: 'README.md', problem: 'the number of mutants is wrong', action: `write "${phrase}"` }];
}

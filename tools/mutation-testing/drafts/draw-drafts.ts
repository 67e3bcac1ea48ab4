/** A **draft** is the reference with several mutants of one part at once, as a student's first attempt has them. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';

import type { Files } from '#grader/mutants/files';
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { assert } from '#kit/assert';
import type { Part } from '#kit/parts';

import { mutate } from '../explanations/explain-mutant';
import { readSources } from '../explanations/measure-explanations';
import { MutantTypeCheck } from '../type-check-mutant';

export interface Draft {
  /** The part and a number: `lab2aa/3`. With the same seed, it has the same mutants. */
  readonly id: string;
  readonly part: string;
  readonly mutants: readonly Mutant[];
}

const [MUTANTS_MIN, MUTANTS_MAX] = [4, 6];

/** Draws `count` drafts, for which the parts take turns. Each draft passes the type check. */
export function drawDrafts(parts: readonly Part[], count: number, seed: string): Draft[] {
  const [zoo, fitTogether] = [findMutants(), combinationCheck()];
  return Array.from({ length: count }, (_, i) => {
    const { name, folder } = parts[i % parts.length]!;
    const id = `${name}/${Math.floor(i / parts.length) + 1}`;
    const draw = (what: string): number => createHash('sha256').update(`${seed} ${id} ${what}`).digest().readUInt32BE();
    const size = MUTANTS_MIN + (draw('size') % (MUTANTS_MAX - MUTANTS_MIN + 1));
    // If parts share a folder, a mutant belongs to the one whose test kills it.
    const candidates = zoo.filter(({ part, kill }) => part === folder && kill?.test.startsWith(`${name}/`) === true);
    const mutants: Mutant[] = [];
    for (const mutant of candidates.sort((left, right) => draw(left.id) - draw(right.id)))
      if (mutants.length < size && fitTogether([...mutants, mutant])) mutants.push(mutant);
    assert(mutants.length >= MUTANTS_MIN, `${name} has too few mutants that fit together`);
    return { id, part: name, mutants };
  });
}

/** @returns all files with these mutants, or why their edits are in conflict */
export function combine(mutants: readonly Mutant[], reference: Files): Files | string {
  return mutate({ edits: mutants.flatMap(({ edits }) => edits) }, reference);
}

/** Two mutants may edit the same line, or one may remove a variable that the other uses. */
function combinationCheck(): (mutants: readonly Mutant[]) => boolean {
  const reference = readSources(join(PROJECT_ROOT, 'reference'));
  const typeCheck = new MutantTypeCheck();
  return (mutants) => {
    const files = combine(mutants, reference);
    if (typeof files === 'string') return false;
    if (mutants.length === 1) return true;
    const changed = [...files].filter(([path, text]) => text !== reference.get(path));
    return typeCheck.errorsOfMutant(new Map(changed.map(([path, text]) => [`reference/${path}`, text]))).length === 0;
  };
}

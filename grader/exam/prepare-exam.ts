import { createHash } from 'node:crypto';

import type { GradePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { Selection } from '#grader/run/plan/plan';
import type { PartFolders } from '#grader/worker/task';

import { type Draw, chooseQuestions, hasThreeQuestions } from './choose';
import type { Exam } from './exam';
import { casesOf, passedRuns, runsThatReach } from './find-cases';
import { type Mutation, isRemoval, mutationsOf, nameOf } from './mutations';
import { nextStep } from './next-step';
import type { ToldCase } from './questions';
import { sourcesOf } from './source';
import { failureStory } from './tell-failure';
import { type PassedRun, Trials } from './trials';
import { findTurningPoint } from './turning-point';

export interface ExamOptions {
  /** The same code and seed give the same exam. A non-negative integer. */
  readonly seed: number;
}

/** The limits of the search in one part: normally, and while there are no three questions. See `costSince`. */
const [COST_USUAL, COST_MAX] = [10_000_000, 22_000_000];

/** An exam has three questions, so it needs no more parts. */
const PARTS_MAX = 3;

/**
 * Prepares the questions about the parts of `selection` that pass and are not assumed. A part passes if no run of
 * `passedRuns` fails. That is less than a grade requires.
 *
 * @param folders see `foldersFor`
 */
export async function prepareExam(
  pool: GradePool,
  folders: PartFolders,
  selection: Selection,
  { seed }: ExamOptions,
): Promise<Exam> {
  const draw: Draw = (name) => createHash('sha256').update(`${seed} ${name}`).digest().readUInt32BE() / 2 ** 32;
  const parts = selection.parts.filter(({ name }) => !selection.assumed.has(name));
  const cases: ToldCase[] = [];
  const passing: string[] = [];
  for (const part of sortedBy(parts, ({ name }) => draw(name))) {
    if (passing.length >= PARTS_MAX && hasThreeQuestions(cases)) break;
    const trials = new Trials(pool, foldersUpTo(part.name, folders), part);
    const planned = selection.tests.filter(({ test }) => test.part === part.name);
    const runs = await passedRuns(trials, planned);
    if (runs === undefined || runs.length === 0) continue;
    passing.push(part.name);
    const start = trials.cost;
    for (const mutation of mutationsToTry(trials, runs, draw)) {
      const cost = trials.cost - start;
      const hasEnough = cost > COST_USUAL / 2 && hasThreeQuestions(cases);
      if (cost > (hasEnough ? COST_USUAL : COST_MAX)) break;
      for (const found of await casesOf(trials, mutation, runs, hasEnough && isBlunt(mutation))) {
        const point = findTurningPoint(found);
        const traces = { passed: [], failed: [] };
        cases.push({ ...found, traces, story: failureStory(found), point, next: point && nextStep(point) });
      }
    }
  }
  const questions = chooseQuestions(cases, draw);
  if (questions !== undefined) return { kind: 'questions', seed, questions };
  if (passing.length === 0)
    return { kind: 'none', seed, cause: 'no passing part', reason: 'No part of this code passes its tests.' };
  const reason = `The code of ${passing.sort().join(', ')} passes, but does not give three different questions.`;
  return { kind: 'none', seed, cause: 'too little code', reason };
}

/**
 * The mutations that a run reaches, in an order that depends on the seed. Each function gets one removal and one other
 * change before any function gets a second one.
 */
function mutationsToTry({ part, folders }: Trials, runs: readonly PassedRun[], draw: Draw): Mutation[] {
  const reached = sourcesOf(part, folders)
    .flatMap(mutationsOf)
    .filter((mutation) => runsThatReach(mutation, runs).length > 0);
  const chance = (mutation: Mutation): number => draw(nameOf(mutation)) + (isBlunt(mutation) ? 0.4 : 0);
  const taken = new Map<string, number>();
  return sortedBy(sortedBy(reached, chance), (mutation) => {
    const group = `${mutation.source.file} ${mutation.function.first} ${isRemoval(mutation)}`;
    taken.set(group, (taken.get(group) ?? 0) + 1);
    return taken.get(group)!;
  });
}

/** An opposite operator, or the removal of a plain statement, mostly fails every test and teaches least. */
function isBlunt({ kind }: Mutation): boolean {
  return kind === 'operator' || kind === 'removal';
}

/** Sorts by a rank, which is computed once per item, in the order of the items. */
function sortedBy<Item>(items: readonly Item[], rank: (item: Item) => number): Item[] {
  return items
    .map((item) => ({ item, rank: rank(item) }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ item }) => item);
}

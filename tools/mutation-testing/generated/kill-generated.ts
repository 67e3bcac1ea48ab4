/** Grades generated mutants. If a recorded kill fails, a search follows, which learns which tests to try first. */
import { availableParallelism } from 'node:os';

import type { KnownKills } from '#grader/mutants/known-kills';
import type { PlannedTest } from '#grader/run/plan/plan';
import { chunksOf } from '#grader/run/plan/seed-order';
import { PARTS } from '#kit/parts';
import { type ZooResult, replayPlans } from '#tools/mutation-testing/kill-mutant';
import { type KillAllOptions, REPLAYS_IN_FLIGHT_MAX, killMutants } from '#tools/mutation-testing/kill-mutants';
import { printZooResult } from '#tools/mutation-testing/print-zoo';

import type { GeneratedMutant } from './generate';
import { type Harmless, harmlessFile } from './harmless';

/** The result of one generated mutant, in the format of `--json`. */
export interface GeneratedResult extends ZooResult {
  /** The changed code. */
  readonly change: GeneratedMutant['change'];
  /** The reason for which the mutant is listed as harmless. */
  readonly harmless?: string;
}

export interface GeneratedOptions extends Pick<KillAllOptions, 'pool' | 'folder'> {
  readonly harmless: readonly Harmless[];
  readonly recorded: KnownKills;
  /** Search with only the first seeds of each test. */
  readonly isQuick: boolean;
  readonly workers: number | undefined;
}

/** With this many seeds, a test sees the default of each setting, and two other values. */
const FIRST_SEEDS = 3;

export async function* killGenerated(
  mutants: readonly GeneratedMutant[],
  { pool, folder, harmless, recorded, isQuick, workers = availableParallelism() }: GeneratedOptions,
): AsyncGenerator<GeneratedResult> {
  const kills: Kill[] = [];
  const order: KillAllOptions['order'] = (tests, mutant) => {
    const kill = recorded[mutant.id];
    // A record counts only if a grade still runs its seed.
    const graded = tests.filter(({ seeds }) => (kill?.seed ?? 1) <= seeds);
    const replays = kill === undefined ? [] : replayPlans(graded, kill);
    return [...replays, ...orderRuns(tests, kills, (mutant as GeneratedMutant).function, isQuick)];
  };
  // If most mutants need a search, few are in flight, so that each can learn from those before it.
  const searches = mutants.filter(({ id }) => !(id in recorded)).length;
  const inFlightMax = searches > mutants.length / 2 ? workers : REPLAYS_IN_FLIGHT_MAX;
  const options = { pool, folder, order, inFlightMax, known: undefined, all: false, shrink: false };
  let done = 0;
  for await (const result of killMutants(mutants, options)) {
    const { id, change, function: inside } = mutants[done++]!;
    if (result.caught) kills.push({ function: inside, test: result.by[0]! });
    const broken = result.rule === 'does not load' && {
      caught: false,
      by: [],
      rule: null,
      seed: null,
      broken: 'It does not load.',
    };
    yield { ...result, ...broken, change, harmless: harmless.find((listed) => listed.id === id)?.reason };
  }
}

export interface Kill {
  readonly function: string;
  readonly test: string;
}

/**
 * Orders the runs for a mutant of the function `inside`: the first seeds of all tests, and then all seeds. The tests
 * that killed a mutant of this function come first, the most recent before the others. Then come the scripted tests.
 */
export function orderRuns(
  tests: readonly PlannedTest[],
  kills: readonly Kill[],
  inside: string,
  isQuick: boolean,
): PlannedTest[] {
  const lastKill = ({ test }: PlannedTest): number =>
    kills.findLastIndex((kill) => kill.test === test.id && kill.function === inside);
  const cost = (plan: PlannedTest): number =>
    (plan.test.kind === 'simulated' && plan.test.method === 'scripted' ? 0 : 10) + chunksOf(plan)[0]!.order;
  const sorted = tests.toSorted((left, right) => lastKill(right) - lastKill(left) || cost(left) - cost(right));
  const isLong = ({ seeds }: PlannedTest): boolean => seeds > FIRST_SEEDS;
  const first = sorted.map((plan) => (isLong(plan) ? { ...plan, seeds: FIRST_SEEDS, isCoverageOptional: true } : plan));
  return isQuick ? first : [...first, ...sorted.filter(isLong)];
}

/** Whether a mutant survived and is not listed as harmless, or is listed and was killed. */
export function isUnexpected({ caught, harmless }: GeneratedResult): boolean {
  return caught === (harmless !== undefined);
}

export function printGeneratedResult(result: GeneratedResult): string {
  const { part, bug, broken, harmless, change } = result;
  if (broken === undefined && !isUnexpected(result))
    return harmless === undefined ? printZooResult(result) : `harmless  ${part}/${bug}\n`;
  const marked = (mark: string, text: string): string => `${mark} ${text.trim().replace(/\s+/g, ' ')}`;
  const lines = [`${change.file}:${change.line}`, marked('-', change.before), marked('+', change.after)];
  if (result.caught)
    lines.push(`It is listed as harmless. Remove it from ${harmlessFile(PARTS.find(({ name }) => name === part)!)}.`);
  return printZooResult(result) + lines.map((line) => `          ${line}\n`).join('');
}

/** The final summary. @param skipped the number of listed mutants that did not run */
export function printGenerated(results: readonly GeneratedResult[], skipped: number): string {
  const wrong = results.filter((result) => result.broken !== undefined || isUnexpected(result));
  const killed = results.filter(({ caught }) => caught).length;
  const listed = skipped + results.filter(({ harmless }) => harmless !== undefined).length;
  const total = results.length + skipped;
  const summary = `${killed} of ${total} generated mutants killed, ${listed} listed as harmless`;
  return `\n${wrong.map(printGeneratedResult).join('')}${summary}\n`;
}

import { join } from 'node:path';

import { injectMutant, mutatedPartsOf, referenceFiles } from '#grader/mutants/inject-mutant';
import type { KnownKills } from '#grader/mutants/known-kills';
import type { Mutant } from '#grader/mutants/mutants';
import { writeFiles } from '#server/system/files';

import { type KillOptions, type ZooResult, killMutant, survived } from './kill-mutant';

export interface KillAllOptions extends Omit<KillOptions, 'folder' | 'reference' | 'known'> {
  /** Where the copies of the reference are written. The caller removes it. */
  readonly folder: string;
  /**
   * The recorded test and seed that kill each mutant. If given, only these are run, and a mutant without a record is an
   * internal error. If `undefined`, all tests are run.
   */
  readonly known: KnownKills | undefined;
  /** Default: `MUTANTS_IN_FLIGHT_MAX`. */
  readonly inFlightMax?: number;
}

/**
 * The number of mutants that are graded concurrently. It is enough to keep the pool busy, although each mutant's tests
 * run sequentially.
 */
const MUTANTS_IN_FLIGHT_MAX = 16;

/** A replay is short, so the other workers need more of them while one waits for the end of an endless loop. */
export const REPLAYS_IN_FLIGHT_MAX = 128;

/** Injects each mutant and grades it. Many are in flight at a time; the results come in the order of `mutants`. */
export async function* killMutants(mutants: readonly Mutant[], options: KillAllOptions): AsyncGenerator<ZooResult> {
  writeFiles(options.folder, referenceFiles());
  const inFlight: Promise<ZooResult>[] = [];
  for (const mutant of mutants) {
    inFlight.push(injectAndKill(mutant, options));
    if (inFlight.length >= (options.inFlightMax ?? MUTANTS_IN_FLIGHT_MAX)) yield await inFlight.shift()!;
  }
  for (const result of inFlight) yield await result;
}

/** The kills among the results that differ from their records. */
export function changedKills(results: readonly ZooResult[], recorded: KnownKills): KnownKills {
  const kills = results.flatMap(({ part, bug, by: [test], seed }) => {
    const id = `${part}/${bug}`;
    const isSame = test === recorded[id]?.test && seed === recorded[id]?.seed;
    return test === undefined || isSame ? [] : [[id, { test, seed }] as const];
  });
  return Object.fromEntries(kills);
}

/** Never rejects: the result says what failed. */
async function injectAndKill(mutant: Mutant, { folder, known, ...options }: KillAllOptions): Promise<ZooResult> {
  const kill = known?.[mutant.id];
  if (known !== undefined && kill === undefined) {
    return broken(
      mutant,
      `It has no recorded kill. To record one, run: npx typekv zoo ${mutant.part} --bug ${mutant.name} --update`,
    );
  }
  try {
    const home = join(folder, mutant.part, mutant.name);
    const problem = injectMutant(mutant, home, mutatedPartsOf(mutant));
    if (problem !== undefined) return broken(mutant, problem);
    return await killMutant(mutant, { ...options, folder: home, reference: join(folder, 'reference'), known: kill });
  } catch (error) {
    return broken(mutant, String((error as Error).stack ?? error));
  }
}

function broken(mutant: Mutant, why: string): ZooResult {
  return { ...survived(mutant), broken: why };
}

/**
 * Finds code that keeps what it has finished with. A workload repeats a round of work that ends completely, and counts
 * the objects that the solution can reach. It doubles the rounds only while the count grows, so most code needs 10.
 */
import { type Counts, HOLDER_PREFIX } from '#grader/costs/units';
import type { WorkloadDefinition } from '#grader/costs/workload';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ModuleScope } from '#harness/simulation/code-source';

import { HiddenReferences } from './hidden-references';
import { ObjectCounter, type Reachable } from './object-counter';

export interface RepeatedWork {
  /** The code of each store. The variables of its modules are counted. */
  readonly code: readonly ModuleScope[];
  /** The objects in which the solution can keep state, also as the keys of a `WeakMap`. Default: none. */
  readonly state?: () => readonly object[];
  /** Does work with new keys or ids, and ends it. `number` counts from 0. */
  round(number: number): unknown;
}

const FIRST_ROUNDS = 5;

/** A cache that gets an entry per round is full by then, because this is above `CACHE_ENTRIES_MAX`. */
const ROUNDS_MAX = FIRST_ROUNDS * 2 ** 11;

/** Slower growth is taken for a state that has not settled yet. */
const OBJECTS_PER_ROUND_MIN = 1 / 4;

/**
 * Without a limit, a few more rounds add objects at the rate of the last doubling. A full cache adds none. One that
 * drops many entries at once grows faster than its average, or shrinks.
 */
const CONFIRMING_ROUNDS = 160;
const RATE_TOLERANCE = 0.25;

const EVENTS_PER_ROUND_MAX = 500;

/**
 * Defines a workload that looks for kept objects.
 * @param round what one round does, to follow "rounds of": `a put and a get`
 */
export function retention(
  { function: name, round }: { readonly function: string; readonly round: string },
  start: (context: ScenarioContext) => Promise<RepeatedWork>,
): WorkloadDefinition {
  return {
    function: name,
    work: `${ROUNDS_MAX.toLocaleString('en-US')} rounds of ${round}`,
    docs: 'docs/grading.md#measurements',
    // The counter knows the solution's functions by the modules of a store, and a shared module belongs to none.
    options: { maxEvents: ROUNDS_MAX * EVENTS_PER_ROUND_MAX, sharesNoModules: true },
    run: async (context) => countKept(context, await start(context)),
  };
}

interface Sample extends Reachable {
  /** The number of rounds before the count. */
  readonly rounds: number;
}

/** The objects that the rounds have added, if they grow without a bound. Otherwise there is no cost. */
async function countKept(context: ScenarioContext, work: RepeatedWork): Promise<Counts> {
  using hidden = new HiddenReferences();
  const sampleAfter = sampler(context, work, hidden);
  // The first rounds load the modules, and fill the state that exists only once.
  const first = await sampleAfter(FIRST_ROUNDS);
  let [last, rate] = [first, 0];
  while (last.rounds < ROUNDS_MAX) {
    const next = await sampleAfter(2 * last.rounds);
    rate = objectsPerRound(last, next);
    if (rate < OBJECTS_PER_ROUND_MIN) return {};
    last = next;
  }
  const laterRate = objectsPerRound(last, await sampleAfter(ROUNDS_MAX + CONFIRMING_ROUNDS));
  if (Math.abs(laterRate - rate) > RATE_TOLERANCE * rate) return {};
  // A linked list has no large collection.
  const hasHolder = last.holder !== '' && last.holderSize >= ROUNDS_MAX * OBJECTS_PER_ROUND_MIN;
  if (hasHolder) context.measure(`${HOLDER_PREFIX}${last.holder}`, last.holderSize);
  return { 'objects kept': last.count - first.count };
}

/** Returns a function that continues the work until a number of rounds is done, and then counts. */
function sampler(
  { simulation }: ScenarioContext,
  work: RepeatedWork,
  hidden: HiddenReferences,
): (rounds: number) => Promise<Sample> {
  let done = 0;
  let counter: ObjectCounter | undefined;
  return async (rounds) => {
    for (; done < rounds; done++) {
      await work.round(done);
      simulation.reportProgress();
    }
    const modules = work.code.flatMap((code) => code.solutionModules!());
    counter ??= new ObjectCounter(hidden, modules);
    return { rounds, ...counter.count(work.state?.() ?? []) };
  };
}

function objectsPerRound(before: Sample, after: Sample): number {
  return (after.count - before.count) / (after.rounds - before.rounds);
}

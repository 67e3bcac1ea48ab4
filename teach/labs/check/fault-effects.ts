/** Counts the seeds in which a kind of fault takes effect: those whose run is another one without that kind. */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { FaultKind, FaultPlan } from '#harness/simulation/faults/kinds';
import { quantity } from '#kit/quantity';

import { type LabRunner, NO_COST_LIMIT } from './lab-runner';
import type { Section } from './report';

/** Each seed costs one run per kind. */
const SEEDS_MAX = 20;

/** With the default of 20 seeds, a kind is drawn in about 13. */
const SEEDS_WITH_EFFECT_MIN = 8;

const ADVICE =
  'Some kinds of faults take effect in few seeds, so a bug that needs them may earn all points. Give the test more ' +
  'seeds, or more work during underFaults. A fault often hits only one link, but world.network can let all links ' +
  'lose messages. Remove a kind that cannot affect your protocol:';

export async function checkFaultEffects(runner: LabRunner): Promise<Section[]> {
  const tests = runner.simulated.filter(({ faults }) => faults.length > 0);
  if (tests.length === 0) return [];
  const seedsOf = (test: SimulatedTest): number => Math.min(test.seeds, SEEDS_MAX);
  const runs = tests.flatMap((test) => Array.from({ length: seedsOf(test) }, (_, i) => ({ test, seed: i + 1 })));
  const effective = await runner.map(['Leaving out faults', 'seeds'], runs, (run) =>
    kindsWithEffect(async (faults) => {
      const trial = { ...run, variation: faults && { faults }, hasDetails: true, hashesEffects: true };
      const { plan, effectsHash } = await runner.trials.run(trial, NO_COST_LIMIT);
      return { faults: plan?.faults ?? [], effectsHash };
    }),
  );
  const rows = tests.map((test) => {
    const found = effective.filter((_, i) => runs[i]!.test === test).flat();
    const counts = [...new Set(test.faults)].map((kind) => {
      const count = found.filter((each) => each === kind).length;
      const isFew = (count / seedsOf(test)) * test.seeds < SEEDS_WITH_EFFECT_MIN;
      return { isFew, text: `${kind}: ${count}${isFew ? ' (few)' : ''}` };
    });
    const seeds =
      seedsOf(test) < test.seeds ? `the first ${SEEDS_MAX} of ${test.seeds} seeds` : quantity(test.seeds, 'seed');
    const detail = { text: `${test.id}, in ${seeds}:`, quoted: counts.map(({ text }) => text) };
    return { detail, hasFew: counts.some(({ isFew }) => isFew) };
  });
  const details = rows.map(({ detail }) => detail);
  if (rows.some(({ hasFew }) => hasFew)) return [{ status: 'advice', summary: ADVICE, details }];
  return [{ status: 'ok', summary: 'Each kind of fault takes effect in this many seeds:', details }];
}

/** @param run runs one seed with these faults, or with those that the seed draws */
export async function kindsWithEffect(
  run: (faults?: FaultPlan) => Promise<{ readonly faults: FaultPlan; readonly effectsHash: string | undefined }>,
): Promise<FaultKind[]> {
  const whole = await run();
  const found: FaultKind[] = [];
  for (const kind of new Set(whole.faults.map((fault) => fault.kind))) {
    const without = await run(whole.faults.filter((fault) => fault.kind !== kind));
    if (without.effectsHash !== whole.effectsHash) found.push(kind);
  }
  return found;
}

/**
 * Faults in a row meet the same kind of call, also in the recovery from the previous fault. An engine that keeps two
 * copies of something, or repairs it in `open`, has to survive with one intact copy or half a repair.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import type { FileEffect } from '#harness/simulation/faults/kinds/files';
import type { About } from '#harness/simulation/files/simulated-files';

import { roleOf } from './scenarios/model/call-kinds';
import { EngineRun } from './scenarios/model/engine-run';
import { changesFiles, shortShape } from './each-call';
import { drawsOf } from './rounds';

export type DrawFault = (draws: Draws, call: number) => FileEffect;

/** The other runs of the test have lower numbers. */
const FIRST_RUN = 100;
const RUNS = 10;
const [QUIET_STEPS, STEPS] = [3, 14];

const targetOf = ({ call, name = '' }: About): string => `${call} ${roleOf(name)}`;

/** @param index chooses the target among the writes and syncs that the engine makes */
async function repeatAt(context: ScenarioContext, index: number, drawFault: DrawFault): Promise<void> {
  const shaping = drawsOf(context, FIRST_RUN + index);
  const shape = { ...shortShape(shaping.oneOf([200, 700, 1500])), writers: shaping.between(1, 2) };
  const run = new EngineRun(context, shape, FIRST_RUN + index);
  [run.faultyOpensMax, run.mayRepeatOpen] = [6, false];
  await run.recover();
  const targets = new Set<string>();
  run.store.onCall = (about) => {
    if (about.call === 'write' || about.call.startsWith('sync')) targets.add(targetOf(about));
  };
  let step = 1;
  run.aimAt = (phase) => {
    if (step <= QUIET_STEPS) return undefined;
    const draws = run.drawsOfStage();
    // Some faults meet any call, so that different kinds follow each other.
    const isAny = draws.oneIn(6);
    const target = [...targets][index % targets.size];
    let skipped = draws.below(isAny ? 8 : draws.oneOf([2, 2, 4]));
    if (phase === 'work' && draws.oneIn(2)) return undefined;
    return (about, call) =>
      (isAny ? changesFiles(about) : targetOf(about) === target) && skipped-- === 0
        ? drawFault(draws, call)
        : undefined;
  };
  for (; step <= STEPS; step++) {
    run.beginStep(step);
    await run.work();
    const way = run.draws.below(4);
    if (way === 0) await run.close();
    else if (way === 1) run.losePower();
    else run.store.crash('cached');
    await run.recover();
  }
  run.aimAt = () => undefined;
  run.beginStep(step);
  run.losePower();
  await run.recover();
}

export async function repeatFaults(context: ScenarioContext, drawFault: DrawFault): Promise<void> {
  for (let index = 0; index < RUNS; index++) await context.part(() => repeatAt(context, index, drawFault));
}

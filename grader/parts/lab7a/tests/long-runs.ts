/**
 * Long runs of many shapes, with concurrent writers, snapshots and cursors. Their faults prefer rare kinds of calls.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import type { ScenarioContext } from '#harness/scenario/context';

import { CallKinds } from './scenarios/model/call-kinds';
import { EngineRun } from './scenarios/model/engine-run';
import { type Shape, drawShape } from './scenarios/model/shape';
import { changesFiles } from './each-call';
import { growData } from './growing-data';
import { holdReads } from './held-reads';
import { type DrawFault, repeatFaults } from './repeated-faults';
import { ABOUT, drawsOf, runWithin } from './rounds';

const LONG_RUN = { ...ABOUT, maxMilliseconds: 3_600_000 };
const STEPS = 50;
/** In this step of `mixed-calls` all keys are deleted, and the empty engine restarts. */
const CLEARING_STEP = 90;
const QUIET_STEPS = 10;
/** Only the first `open` of a directory creates it, and so many runs end soon after it. */
const FIRST_OPENS = 5;

/** Ends the engine in one of the ways that a store can, and opens the next one. */
async function restart(run: EngineRun): Promise<void> {
  const way = run.draws.below(4);
  if (way < 2) await run.close();
  if (way === 1 || way === 2) run.losePower();
  if (way === 3) run.store.crash('cached');
  await recover(run);
}

/** What an engine shows after `open` must be durable, so sometimes the power fails right after it. */
async function recover(run: EngineRun): Promise<void> {
  await run.recover();
  if (!run.draws.oneIn(3)) return;
  run.losePower();
  await run.recover();
}

export const mixedCalls = gradedTest('lab7a', 'mixed-calls', {
  ...LONG_RUN,
  title: 'Batches, gets and scans overlap, snapshots open and close during writes, and each answer is correct',
  points: 5,
  seeds: 2,
  references: 'Bornholt et al., Using Lightweight Formal Methods to Validate a Key-Value Storage Node (2021)',
  docsAnchor: 'the-engine',
  async run(context) {
    await runWithin(context, { runsMax: 8, callsMax: 6000 }, async (number) => {
      const shape = drawShape(drawsOf(context, number), [8, 20, 40, 120, 300]);
      const drawBatch: Shape['drawBatch'] = (draws, step) =>
        step === CLEARING_STEP ? shape.keys.map((key) => [key, undefined]) : shape.drawBatch(draws, step);
      const run = new EngineRun(context, { ...shape, drawBatch }, number);
      await run.recover();
      for (let step = 1; step <= 2 * STEPS; step++) {
        run.beginStep(step);
        await run.work();
        if (step % 40 === 0) await run.checkSnapshot();
        if (step < 2 * STEPS && step !== CLEARING_STEP && !run.draws.oneIn(40)) continue;
        do {
          await run.close();
          await run.recover();
        } while (run.draws.oneIn(4));
      }
      return run.store;
    });
    await holdReads(context);
    await context.part(() => growData(context));
  },
});

async function runWithFaults(run: EngineRun, steps: number, kinds: CallKinds, drawFault: DrawFault): Promise<void> {
  let isQuiet = false;
  run.aimAt = (phase) => {
    if (isQuiet) return undefined;
    const draws = run.drawsOfStage();
    return (about, call) => {
      const fault = drawFault(draws, call);
      // A crash in a sync can undo all calls since the last one, so it stands for crashes in all of those.
      const isUseful =
        fault.kind === 'failing call' || about.call.startsWith('sync') || (changesFiles(about) && draws.oneIn(6));
      const situation = `${phase} with ${Math.min(3, run.store.directory.unsyncedNames)} unsynced names`;
      return kinds.shouldHit(draws, about, situation, isUseful) ? fault : undefined;
    };
  };
  await run.recover();
  for (let step = 1; step <= steps; step++) {
    run.beginStep(step);
    if (step % QUIET_STEPS === 0 && run.draws.oneIn(2)) {
      // Garbage piles up behind an old snapshot. The next faults meet the engine while it removes all that.
      isQuiet = true;
      await run.checkSnapshot(async () => {
        for (let i = 0; i < QUIET_STEPS; i++) {
          await run.work();
          run.beginStep(++step);
        }
      });
      isQuiet = false;
    }
    await run.work();
    // After a failed call, the clients continue for some steps.
    if (!run.isOpen) await recover(run);
    else if (run.draws.oneIn(run.store.hasFailedCall ? 2 : 16)) await restart(run);
  }
  run.aimAt = () => undefined;
  run.beginStep(steps + QUIET_STEPS + 1);
  run.losePower();
  await run.recover();
}

/** The runs share their kinds of calls, so the later ones get further before their faults. */
async function explore(context: ScenarioContext, drawFault: DrawFault): Promise<void> {
  const [firstKinds, kinds] = [new CallKinds(), new CallKinds()];
  await runWithin(context, { runsMax: FIRST_OPENS + 12, callsMax: 4500 }, async (number) => {
    const shaping = drawsOf(context, number);
    const shape = drawShape(shaping, [8, 20, 50]);
    const run = new EngineRun(context, shaping.oneIn(2) ? shape : { ...shape, readers: 0 }, number);
    if (number <= FIRST_OPENS) await runWithFaults(run, 1, firstKinds, drawFault);
    else await runWithFaults(run, STEPS, kinds, drawFault);
    return run.store;
  });
  await repeatFaults(context, drawFault);
}

export const rareCrashes = gradedTest('lab7a', 'rare-crashes', {
  ...LONG_RUN,
  title: 'In long runs, the engine survives a crash in each kind of call, even in those that it seldom makes',
  points: 5,
  seeds: 4,
  docsAnchor: 'crashes',
  faults: ['power failure', 'process exit'],
  coveragePoints: ['power failure', 'process exit'],
  run: (context) =>
    explore(context, (draws, call) => ({ kind: draws.oneIn(3) ? 'process exit' : 'power failure', call })),
});

export const rareFailures = gradedTest('lab7a', 'rare-failures', {
  ...LONG_RUN,
  title: 'In long runs, each kind of call fails, even several times in a row, and the engine loses nothing',
  points: 5,
  seeds: 2,
  references: 'Rebello et al., Can Applications Recover from fsync Failures? (2020)',
  docsAnchor: 'failing-calls',
  faults: ['failing call'],
  coveragePoints: ['failing call'],
  run: (context) =>
    explore(context, (draws, call) => ({
      kind: 'failing call',
      call,
      doesHarm: true,
      repeats: draws.oneIn(4) ? 5 : 0,
      precedesPowerFailure: draws.oneIn(4),
    })),
});

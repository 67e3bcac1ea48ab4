import { gradedTest } from '#grader/catalogue/define-test';
import type { ScenarioContext } from '#harness/scenario/context';
import { AFTER_STAGE, type FileEffect } from '#harness/simulation/faults/kinds/files';

import { BatchWorkload } from './scenarios/batch-workload';
import { EngineStore } from './scenarios/engine-store';
import { retryLostBatches } from './retried-batches';
import { ABOUT, begin, drawsOf, recover } from './rounds';
import { reorderNames } from './unsynced-names';

const KINDS = ['power failure', 'process exit'] as const;
const CRASH_TEST_DEFAULTS = { ...ABOUT, docsAnchor: 'crashes', faults: KINDS, coveragePoints: KINDS };

/** A crash in one of the first `callsMax` calls of a stage, often in one of the very first. */
function drawCrash(context: ScenarioContext, stage: number, callsMax: number, oneIn = 1): FileEffect | undefined {
  const draws = drawsOf(context, stage);
  if (!draws.oneIn(oneIn)) return undefined;
  const kind = draws.oneIn(4) ? 'process exit' : 'power failure';
  return { kind, call: draws.between(1, draws.oneIn(3) ? 5 : callsMax) };
}

async function crashOften(context: ScenarioContext): Promise<void> {
  const [store, workload] = begin(context);
  for (let stage = 0; stage < 3 * 17; stage += 3) {
    for (const attempt of [stage, stage + 1])
      if (!store.node.isUp)
        await store.during(attempt, drawCrash(context, attempt, 20, 4), () => recover(store, workload));
    await recover(store, workload);
    await store.during(stage + 2, drawCrash(context, stage + 2, 80), () => workload.write(40));
  }
  await recover(store, workload);
}

export const powerFailures = gradedTest('lab7a', 'power-failures', {
  ...CRASH_TEST_DEFAULTS,
  title: 'After each crash, also during recovery, the engine has a prefix of its batches with all synced ones',
  points: 5,
  seeds: 32,
  run: crashOften,
});

async function releaseFiles(context: ScenarioContext): Promise<void> {
  const store = new EngineStore(context, 2048);
  const workload = new BatchWorkload(context, store, 1, false);
  for (let stage = 0; stage < 12; stage++) {
    await recover(store, workload);
    const snapshot = store.engine.snapshot();
    await workload.write(25);
    await store.during(stage, drawCrash(context, stage, 12), () => {
      snapshot.close();
      return workload.write(4);
    });
  }
  await recover(store, workload);
}

export const releasedFiles = gradedTest('lab7a', 'released-files', {
  ...CRASH_TEST_DEFAULTS,
  title: 'The engine survives a crash while it removes files, also those that a snapshot has kept',
  points: 5,
  seeds: 3,
  async run(context) {
    await context.part(releaseFiles);
    await reorderNames(context);
  },
});

async function loseEqualBatches(context: ScenarioContext): Promise<void> {
  const store = new EngineStore(context, 64 * 1024);
  const workload = new BatchWorkload(context, store, 1, true);
  for (let stage = 0; stage < 2 * 12; stage += 2) {
    await recover(store, workload);
    await store.during(stage, { kind: 'power failure', call: AFTER_STAGE }, () => workload.write(5));
    await recover(store, workload);
    // One new record takes the place of a torn one. An intact old record may follow it.
    await store.during(stage + 1, { kind: 'process exit', call: AFTER_STAGE }, () => workload.write(1));
  }
  await recover(store, workload);
}

export const equalBatches = gradedTest('lab7a', 'equal-batches', {
  ...CRASH_TEST_DEFAULTS,
  title: 'With batches of equal size, a batch that a crash has lost does not come back',
  points: 5,
  seeds: 20,
  async run(context) {
    await context.part(loseEqualBatches);
    await context.part(retryLostBatches);
  },
});

/** The workload of `every-call` is repeated for each of its calls, but at most so often. */
const CALLS_MAX = 300;

/** Runs the same workload on new files, with a power failure in its `call`-th call. Returns whether it has as many. */
async function crashInCall(context: ScenarioContext, call: number): Promise<boolean> {
  const store = new EngineStore(context, 2048);
  const workload = new BatchWorkload(context, store, 2, false);
  await store.during(2 * call, { kind: 'power failure', call }, async () => {
    if (await store.start()) await workload.write(12);
  });
  const hasCall = store.directory.counters.calls >= call;
  await store.during(2 * call + 1, drawCrash(context, 2 * call + 1, 20), () => recover(store, workload));
  await recover(store, workload);
  await store.close();
  return hasCall;
}

export const everyCall = gradedTest('lab7a', 'every-call', {
  ...CRASH_TEST_DEFAULTS,
  title: `The power fails in each of the first ${CALLS_MAX} calls of a run, and the recovery crashes again`,
  points: 5,
  seeds: 1,
  maxMilliseconds: 600_000,
  async run(context) {
    let hasMore = true;
    for (let call = 1; call <= CALLS_MAX; call++) {
      await context.part(async () => void (hasMore = await crashInCall(context, call)));
      if (!hasMore) return;
    }
  },
});

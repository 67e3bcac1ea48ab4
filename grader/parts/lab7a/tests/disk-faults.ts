import { gradedTest } from '#grader/catalogue/define-test';

import { allowDiskError } from './scenarios/engine-store';
import { ABOUT, begin, close, drawsOf, recover } from './rounds';

export const failingCalls = gradedTest('lab7a', 'failing-calls', {
  ...ABOUT,
  title: 'Any one call may fail, also during recovery: the engine loses nothing',
  points: 5,
  seeds: 4,
  docsAnchor: 'failing-calls',
  coveragePoints: ['failing call'],
  faults: ['failing call'],
  async run(context) {
    const [store, workload] = begin(context);
    const failOne = (stage: number, callsMax: number, work: () => Promise<unknown>): Promise<boolean> =>
      store.during(stage, { kind: 'failing call', call: drawsOf(context, stage).between(1, callsMax) }, work);
    for (let stage = 0; stage < 2 * 10; stage += 2) {
      if (!store.node.isUp) {
        if (await failOne(stage, 20, () => store.start(true))) store.crash();
        else if (store.node.service !== undefined) await workload.checkRecovered();
        else store.crash();
      }
      await recover(store, workload);
      if (await failOne(stage + 1, 60, () => workload.write(15, allowDiskError))) store.crash();
    }
    await recover(store, workload);
    await failOne(20, 12, () => workload.checkDespiteErrors().catch(allowDiskError));
  },
});

export const fullDisk = gradedTest('lab7a', 'full-disk', {
  ...ABOUT,
  title: 'If the disk is full, the engine refuses batches and loses none',
  points: 2,
  seeds: 2,
  docsAnchor: 'failing-calls',
  faults: ['full disk'],
  async run(context) {
    const [store, workload] = begin(context);
    for (let stage = 0; stage < 8; stage++) {
      await recover(store, workload);
      await workload.write(10);
      const fault = { kind: 'full disk', freeBytes: drawsOf(context, stage).below(4000) } as const;
      if (await store.during(stage, fault, () => workload.write(30, allowDiskError))) store.crash();
    }
    await recover(store, workload);
  },
});

export const flippedBit = gradedTest('lab7a', 'flipped-bit', {
  ...ABOUT,
  title: 'If a bit flips in the files of an engine that was closed, it answers correctly or with DiskError',
  points: 3,
  seeds: 6,
  docsAnchor: 'damage',
  faults: ['flipped bit'],
  async run(context) {
    const [store, workload] = begin(context);
    await store.start();
    await workload.write(30);
    await close(store, workload);
    const draws = drawsOf(context, 0);
    const [file, byte, bit] = [draws.below(2 ** 20), draws.below(2 ** 24), draws.below(8)];
    // An engine that verifies its files only in `open` misses a later flip.
    if (draws.oneIn(2)) await store.start();
    await store.during(0, { kind: 'flipped bit', file, byte, bit }, async () => {
      if (!store.node.isUp && !(await store.start(true))) return;
      await workload.checkRecovered().catch((error: unknown) => {
        allowDiskError(error);
        return workload.checkDespiteErrors().catch(allowDiskError);
      });
    });
  },
});

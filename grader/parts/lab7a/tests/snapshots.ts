import { gradedTest } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { ABOUT, begin, close } from './rounds';

export const snapshots = gradedTest('lab7a', 'snapshots', {
  ...ABOUT,
  title: 'A snapshot keeps its content while the engine rewrites its files, and a closed engine loses nothing',
  points: 5,
  gate: true,
  seeds: 2,
  docsAnchor: 'the-engine',
  async run(context) {
    const [store, workload] = begin(context);
    for (let round = 0; round < 3; round++) {
      await store.start();
      await workload.checkRecovered();
      const open = [];
      for (let i = 0; i < 6; i++) {
        await workload.write(12);
        open.push({ snapshot: store.engine.snapshot(), completed: [...workload.completed] });
        if (open.length < 3) continue;
        const { snapshot, completed } = open.shift()!;
        const [found] = await Promise.all([workload.checkPrefix(snapshot, completed), workload.write(4)]);
        check(
          String(found) === String(completed),
          'snapshot',
          () => 'A snapshot shows a batch that began after it.',
          alwaysUnsafe,
        );
        snapshot.close();
      }
      await close(store, workload);
    }
  },
});

import { afterTest } from '#harness/testing/fixtures';
import type { StoreInspection } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';

import { StoreWatch } from './store-watch';

const INSPECTION: StoreInspection = { peers: [], tombstones: {}, metrics: new MetricsCollector().collect(0, []) };

/** A cluster whose store 2 answers only while it is not paused. */
class FakeCluster {
  isPaused = false;
  questions = 0;
  pid = 102;

  stores() {
    const storeOf = (id: number, process: number | undefined) => ({ id, address: `127.0.0.1:${id}`, process });
    return [storeOf(1, 101), storeOf(2, this.pid), storeOf(3, undefined)];
  }

  inspect(storeId: number): Promise<StoreInspection | undefined> {
    if (storeId === 2) this.questions++;
    return storeId === 2 && this.isPaused ? new Promise(() => undefined) : Promise.resolve(INSPECTION);
  }
}

test('a paused store delays nothing, keeps its last answer, and gets one question', async () => {
  const cluster = new FakeCluster();
  const watch = new StoreWatch(cluster);
  expect((await watch.look()).map(({ answers }) => answers)).toEqual([true, true, false]);
  cluster.isPaused = true;
  for (let i = 0; i < 3; i++) expect((await watch.look())[1]).toMatchObject({ inspection: INSPECTION });
  expect(cluster.questions).toBe(2);
});

test('after a break, a store that is merely busy is not called silent', async () => {
  jest.useFakeTimers();
  afterTest(() => jest.useRealTimers());
  const inspect = () => new Promise<StoreInspection>((resolve) => setTimeout(resolve, 500, INSPECTION));
  const watch = new StoreWatch({ stores: () => [{ id: 1, address: 'a:1', process: 101 }], inspect });
  const answers: boolean[] = [];
  for (let i = 0; i < 2; i++) {
    const looked = watch.look();
    // In small steps, so that promises settle between the timers.
    for (let ms = 0; ms < 5_000; ms += 10) await Promise.resolve(jest.advanceTimersByTime(10));
    answers.push((await looked)[0]!.answers === true);
  }
  expect(answers).toEqual([true, true]);
});

test('a store of another machine is asked although no process of it is known', async () => {
  const asked: number[] = [];
  const stores = () => [{ id: 4, address: 'b:1', process: undefined, isElsewhere: true }];
  await new StoreWatch({ stores, inspect: async (id) => void asked.push(id) }).look();
  expect(asked).toEqual([4]);
});

test('the answer of a process that has ended is not that of the next one', async () => {
  const cluster = new FakeCluster();
  const watch = new StoreWatch(cluster);
  await watch.look();
  cluster.isPaused = true;
  cluster.pid = 202;
  expect((await watch.look())[1]).toMatchObject({ inspection: undefined, answers: false });
});

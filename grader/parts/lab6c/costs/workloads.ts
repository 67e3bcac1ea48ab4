import { retention } from '#grader/costs/retention/retention';
import { type Workload, type WorkloadDefinition, defineWorkloads, numberedKeys } from '#grader/costs/workload';
import { MeteredStore } from '#grader/parts/scenarios/meters/metered-store';
import { committed, committedPut, lockedBy, storedValue, unlocked } from '#grader/parts/scenarios/mvcc/records';
import type { CopyTarget } from '#kit/changes/copy-target';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';
import type { RegionFeed } from '#labs/lab6c/region-feed';

const OLD_RECORDS = numberedKeys('k', 100).flatMap((key) => committedPut(key, 'old', 1n, 2n));
const COMMITS = 10;

/** A region in which one transaction after the other writes a new key. */
class WrittenRegion {
  private now = 10n;
  private applied: WriteBatch[] = [];

  constructor(private readonly store: MeteredStore) {}

  /** Returns a feed of the changes from now on. */
  follow(): RegionFeed {
    const host = {
      timestamp: async () => ++this.now,
      read: async () => ({ reader: this.store.engine.snapshot(), applied: this.applied.splice(0) }),
    };
    const { RegionFeed: Feed } = this.store.code.load('#labs/lab6c/region-feed');
    return new Feed(host, { from: this.now, skipsCopies: false });
  }

  /** @param whileLocked runs between the prewrite and the commit */
  async transact(whileLocked?: () => Promise<unknown>): Promise<void> {
    const start = ++this.now;
    const key = `new ${start}`;
    await this.apply([lockedBy(key, start), storedValue(key, 'new', start)]);
    await whileLocked?.();
    await this.apply([unlocked(key), committed(key, WriteKind.Put, start, ++this.now)]);
  }

  private async apply(batch: WriteBatch): Promise<void> {
    await this.store.engine.write(batch, { sync: false });
    this.applied.push(batch);
  }
}

/** Counts the reads for the changes after the first scan. A new feed for each change has to scan again. */
function following({ scansAgain }: { readonly scansAgain: boolean }): WorkloadDefinition['run'] {
  return async (context) => {
    const store = await MeteredStore.start(context, OLD_RECORDS);
    const region = new WrittenRegion(store);
    let feed = region.follow();
    await feed.next();
    const counts = await store.meter.count(async () => {
      for (let i = 0; i < COMMITS; i++) {
        if (scansAgain) feed = region.follow();
        await region.transact();
        await feed.next();
      }
    });
    return { 'records read': counts['records read'] ?? 0 };
  };
}

/** A target that stores only its position. */
function forgetfulTarget(): CopyTarget {
  let position = 0n;
  return {
    run: (work) =>
      work({
        put: () => undefined,
        delete: () => undefined,
        position: async () => position,
        setPosition: (next) => void (position = next),
      }),
  };
}

export const workloads: readonly Workload[] = defineWorkloads('lab6c', {
  follow: {
    function: 'RegionFeed.next',
    work: `${COMMITS} commits in a region of 100 keys`,
    docs: 'docs/lab6c.md#following',
    // A feed may look at the lock and at the record of each key that a batch has written.
    factors: { 'records read': 6 },
    gain: {
      unit: 'records read',
      what: `records read for ${COMMITS} commits`,
      baseline: { name: 'with a scan for each', run: following({ scansAgain: true }) },
    },
    run: following({ scansAgain: false }),
  },
  kept: retention(
    { function: 'RegionFeed.next', round: 'a change that is found, merged and copied' },
    async (context) => {
      const store = await MeteredStore.start(context, []);
      const region = new WrittenRegion(store);
      const [feed, target] = [region.follow(), forgetfulTarget()];
      const merger = new (store.code.load('#labs/lab6c/change-merger').ChangeMerger)({}, 0n);
      const deliver = async (): Promise<void> => {
        merger.add({}, await feed.next());
        await store.code.load('#labs/lab6c/copy-changes').copyChanges(target, merger.take());
      };
      return {
        code: [store.code],
        state: () => [feed, merger, target],
        round: () => region.transact(deliver).then(deliver),
      };
    },
  ),
});

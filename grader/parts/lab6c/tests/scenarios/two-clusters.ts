import type { ChangeMerger } from '#labs/lab6c/change-merger';
import { committed, committedPut } from '#grader/parts/scenarios/mvcc/records';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printBytes } from '#kit/bytes';
import type { CopyTarget } from '#kit/changes/copy-target';
import type { WriteOperation } from '#kit/engine';
import { WriteKind, decodeWrite, encodeWrite } from '#kit/mvcc/write';
import { quantity } from '#kit/quantity';
import { changesOn, transactionsOf } from '#grader/parts/scenarios/changes/committed-changes';

import { type CheckedFeed, FeedRegion, MINUTE } from './feed-region';

type Name = 'first' | 'second';

interface Cluster {
  readonly name: Name;
  readonly region: FeedRegion;
  readonly feed: CheckedFeed;
  readonly merger: ChangeMerger;
  /** This cluster has all changes of the other cluster up to this timestamp. */
  position: bigint;
}

/** Two clusters with one region each. The solution copies each of them into the other one. */
export class TwoClusters {
  private constructor(private readonly clusters: readonly [Cluster, Cluster]) {}

  static async start(context: ScenarioContext): Promise<TwoClusters> {
    const start = async (name: Name): Promise<Cluster> => {
      const region = await FeedRegion.start(context, [], 0);
      region.laneName = `${name} feed`;
      const { ChangeMerger: Merger } = region.load('#labs/lab6c/change-merger');
      return { name, region, feed: region.feed({ skipsCopies: true }), merger: new Merger({}, 0n), position: 0n };
    };
    return new TwoClusters([await start('first'), await start('second')]);
  }

  /** Writes a key as an application would, not as the copier. */
  async write(name: Name, key: string, value: string): Promise<void> {
    const { region } = this.clusters.find((cluster) => cluster.name === name)!;
    await region.apply(...committedPut(key, value, region.allocate(), region.allocate()));
  }

  async copyBothWays(): Promise<void> {
    const [first, second] = this.clusters;
    await this.copy(first, second);
    await this.copy(second, first);
  }

  private async copy(source: Cluster, target: Cluster): Promise<void> {
    const { copyChanges } = target.region.load('#labs/lab6c/copy-changes');
    // This test does not demand the latest resolved timestamp, so time passes before each call.
    source.region.lastTimestamp += MINUTE;
    source.merger.add({}, await source.feed.next());
    await copyChanges(targetOf(target), source.merger.take());
  }

  /**
   * @param transactions the expected number of writing transactions in each cluster; each write must occur exactly once
   */
  check(expected: Readonly<Record<string, string>>, transactions: number): void {
    for (const { name, region } of this.clusters) {
      const history = transactionsOf([...changesOn(region.data)]);
      const data = new Map(
        history
          .flatMap(({ changes }) => changes)
          .map(({ key, value }) => [printBytes(key), value && printBytes(value)]),
      );
      const [wanted, found] = [
        Object.entries(expected).map(([key, value]) => `"${key}"="${value}"`),
        [...data].map((entry) => entry.join('=')),
      ];
      const what =
        `Programs have written ${quantity(transactions, 'transaction')}, and the two clusters have copied each ` +
        'other five times.';
      check(
        wanted.join(', ') === found.sort().join(', '),
        'copies',
        () =>
          `${what} Expected the data ${wanted.join(', ') || 'none'} in the ${name} cluster, ` +
          `found ${found.join(', ') || 'none'}.`,
      );
      check(
        history.length === transactions,
        'copies',
        () =>
          `${what} Expected each of them once in the ${name} cluster, ` +
          `found ${quantity(history.length, 'transaction')}.`,
      );
    }
  }
}

/**
 * Returns a copy target that writes to `cluster`. Each transaction commits in one phase, and its records have an
 * origin, which marks them as copies.
 */
function targetOf(cluster: Cluster): CopyTarget {
  const { region } = cluster;
  return {
    async run(work) {
      const [start, commit] = [region.allocate(), region.allocate()];
      const batch: WriteOperation[] = [];
      let { position } = cluster;
      await work({
        put: (key, value) => void batch.push(...committedPut(key, value, start, commit).map(asCopy)),
        delete: (key) => void batch.push(asCopy(committed(key, WriteKind.Delete, start, commit))),
        position: () => Promise.resolve(cluster.position),
        setPosition: (next) => (position = next),
      });
      if (batch.length > 0) await region.apply(...batch);
      cluster.position = position;
    },
  };
}

function asCopy(operation: WriteOperation): WriteOperation {
  if (operation.type === 'delete' || operation.cf !== 'write') return operation;
  return { ...operation, value: encodeWrite({ ...decodeWrite(operation.value), origin: 1 }) };
}

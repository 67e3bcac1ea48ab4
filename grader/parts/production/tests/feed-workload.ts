import type { ChangeReader, PositionTooOld } from '#cluster/changes/change-reader';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import {
  describeTransaction,
  isSameTransaction,
  transactionsOf,
} from '#grader/parts/scenarios/changes/committed-changes';
import { Draws } from '#grader/parts/scenarios/draws';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { toHex } from '#kit/bytes';
import type { Change, ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { WriteBatch } from '#kit/engine';
import { decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';

import { clientOptions } from './key-workloads';
import type { ProductionCluster } from './production-cluster';

const FEED = purpose('production: feed');

export const FEED_COVERAGE = ['the feed delivered a transaction', 'the feed fell behind the safe point'];

/**
 * One answer of the change feed. `from` is the timestamp up to which the feed had delivered all changes before this
 * answer.
 */
interface Delivery extends ResolvedChanges {
  readonly from: bigint;
}

/**
 * Follows the change feed of all transactions, also those of SQL, and compares it with what the stores have committed.
 */
export class FeedWorkload {
  /**
   * All committed changes, keyed by key and commit timestamp. They are recorded when a store writes them, because
   * garbage collection may delete them later.
   */
  private readonly committed = new Map<string, Change>();
  private readonly deliveries: Delivery[] = [];
  private readonly client: SimulatedClient;
  private readonly options: TransactionOptions;
  private readonly safePoint: () => Promise<bigint>;
  private readonly draws: Draws;
  private reader: ChangeReader | undefined;
  private position = 0n;
  private readers = 0;
  private rounds = 0;

  /**
   * Construct the workload before the first transaction runs, so that it sees every commit.
   * @param mergedBytes see `ChangeReaderOptions`
   */
  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: ProductionCluster,
    private readonly mergedBytes?: number,
  ) {
    this.client = context.client();
    this.options = clientOptions(context, cluster, this.client);
    const scheduler = cluster.scheduler.clientFor(this.client);
    this.safePoint = () => scheduler.gcSafePoint();
    this.draws = new Draws(context, FEED);
    for (const { disk } of cluster.group.stores) {
      const { onWritten } = disk;
      disk.onWritten = (batch) => {
        onWritten?.(batch);
        this.collect(batch, disk);
      };
    }
  }

  /**
   * Records the changes that a store's write batch commits. Only the first store to write a change counts: that store
   * has applied the log entry and so has the value, whereas later stores may get the write record from a snapshot,
   * without the value.
   */
  private collect(batch: WriteBatch, { tree }: SimulatedDisk): void {
    for (const operation of batch) {
      if (operation.type !== 'put' || operation.cf !== 'write') continue;
      const { kind, startTimestamp } = decodeWrite(operation.value);
      if (kind !== WriteKind.Put && kind !== WriteKind.Delete) continue;
      const { userKey: key, timestamp: commitTimestamp } = decodeVersionKey(operation.key);
      const name = toHex(operation.key);
      if (this.committed.has(name)) continue;
      const value = kind === WriteKind.Put ? tree.get('default', versionKey(key, startTimestamp)) : undefined;
      this.committed.set(name, { key, value, startTimestamp, commitTimestamp });
    }
  }

  /** Reads until the virtual time `untilMs`. Sometimes a new reader continues at the position of the old one. */
  async run(untilMs: number): Promise<void> {
    const { context, draws, client } = this;
    while (context.simulation.now < untilMs * MICROSECONDS_PER_MILLISECOND) {
      if (draws.oneIn(8)) this.restartAt(this.position);
      if (context.shouldRun(client.id, ++this.rounds)) await this.read();
      await context.simulation.sleep(draws.between(50, 600));
    }
  }

  /**
   * Reads all changes that are committed now. A new reader then reads them again from the beginning. Checks all
   * deliveries.
   */
  async finish(): Promise<void> {
    const end = transactionsOf([...this.committed.values()]).at(-1)?.commitTimestamp ?? 0n;
    await this.readUntil(end);
    this.restartAt(0n);
    await this.readUntil(end);
    this.check();
  }

  private async readUntil(timestamp: bigint): Promise<void> {
    while (this.position < timestamp) {
      await this.read();
      await this.context.simulation.sleep(100);
    }
  }

  private async read(): Promise<void> {
    try {
      const found = await (this.reader ??= this.newReader()).next();
      if (found.transactions.length > 0) this.context.cover('the feed delivered a transaction');
      this.deliveries.push({ ...found, from: this.position });
      this.position = found.resolved;
    } catch (error) {
      if ((error as Error).name === 'PositionTooOld') this.skipTo((error as PositionTooOld).safePoint);
      else if (!(error instanceof Unavailable)) throw error;
    }
  }

  /**
   * Restarts the feed at the safe point of garbage collection after it has fallen behind that point, as
   * `typekv changefeed` advises.
   */
  private skipTo(safePoint: bigint): void {
    this.context.cover('the feed fell behind the safe point');
    this.restartAt(safePoint);
  }

  private restartAt(position: bigint): void {
    this.position = position;
    this.reader = undefined;
  }

  private newReader(): ChangeReader {
    const { code } = this.cluster;
    const { options } = this;
    const { ChangeReader } = code.load('#cluster/changes/change-reader');
    const { ExpiredLocks } = code.load('#cluster/changes/expired-locks');
    return new ChangeReader({
      ...(this.mergedBytes !== undefined && { mergedBytes: this.mergedBytes }),
      requests: options.requests,
      runtime: options.runtime,
      feedId: ++this.readers,
      range: { start: TRANSACTION_PREFIX },
      from: this.position,
      skipsCopies: false,
      safePoint: this.safePoint,
      expiredLocks: new ExpiredLocks(options),
      lockTtlMs: options.lockTtlMs!,
    });
  }

  private check(): void {
    const committed = transactionsOf([...this.committed.values()]);
    for (const { from, resolved, transactions } of this.deliveries) {
      const step = `The feed went from ${printTimestamp(from)} to ${printTimestamp(resolved)}.`;
      check(resolved >= from, 'whole feed', () => `${step} Expected that its resolved timestamp never decreases.`);
      const expected = committed.filter(({ commitTimestamp }) => commitTimestamp > from && commitTimestamp <= resolved);
      const print = (each?: ChangedTransaction): string => (each === undefined ? 'none' : describeTransaction(each));
      for (let i = 0; i < Math.max(expected.length, transactions.length); i++)
        check(
          isSameTransaction(expected[i], transactions[i]),
          'whole feed',
          () =>
            `${step} Transaction ${i + 1} of this step is wrong.\n  expected ${print(expected[i])}\n` +
            `  found    ${print(transactions[i])}`,
          () => ({ unsafe: !equalValues(changesOf(expected), changesOf(transactions)) }),
        );
    }
  }
}

/** The changes that a consumer applies, without their order and their start timestamps. */
function changesOf(transactions: readonly ChangedTransaction[]): object[] {
  return transactionsOf(transactions.flatMap(({ changes }) => changes)).flatMap(({ commitTimestamp, changes }) =>
    changes.map(({ key, value }) => ({ commitTimestamp, key, value })),
  );
}

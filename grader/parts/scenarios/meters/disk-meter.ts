import type { Simulation } from '#harness/simulation/simulation';
import type { Engine, EngineIterator, EngineSnapshot, WriteBatch } from '#kit/engine';
import { type CostUnit, type Counts, addCount } from '#grader/costs/units';
import { times } from '#grader/costs/workload';

/** Far longer than the latencies of the simulated disk, so that these do not show in a ratio of two times. */
const SLOW_MS = 1_000;

/** The number of independent requests that start together. */
const CONCURRENT = 16;

type Slow = 'nothing' | 'writes' | 'everything';

/** Counts what a solution asks of an engine. */
export class DiskMeter {
  private counts: Counts = {};
  private slow: Slow = 'nothing';

  constructor(private readonly simulation: Simulation) {}

  add(unit: CostUnit, amount = 1): void {
    addCount(this.counts, unit, amount);
  }

  addBatch(batch: WriteBatch): void {
    this.add('records written', batch.length);
    for (const operation of batch)
      this.add('bytes written', operation.key.length + (operation.type === 'put' ? operation.value.length : 0));
  }

  /** The costs of these calls, made one after another. */
  async count(...calls: readonly (() => unknown)[]): Promise<Counts> {
    this.counts = {};
    for (const call of calls) await call();
    return { ...this.counts };
  }

  /**
   * How many independent requests run at once. We compare the time of `CONCURRENT` requests with that of one, so it
   * does not matter whether a latch, a queue or a promise makes them wait.
   *
   * @param request gets a number from 0 to `CONCURRENT`
   * @param slow `writes` for requests that read much before they take their latches
   */
  async countConcurrent(request: (number: number) => Promise<unknown>, slow: Slow = 'everything'): Promise<Counts> {
    this.slow = slow;
    const alone = await this.time(() => request(CONCURRENT));
    const together = await this.time(() => Promise.all(times(CONCURRENT, request)));
    this.slow = 'nothing';
    const turns = alone === 0 ? 1 : Math.max(1, Math.round(together / alone));
    return { 'requests at once': Math.max(1, Math.round(CONCURRENT / turns)) };
  }

  /** Whether a read waits until a write of another key has reached the disk. */
  async countWaits(write: () => Promise<unknown>, read: () => Promise<unknown>): Promise<Counts> {
    this.slow = 'writes';
    let isWritten = false;
    const writing = write().then(() => (isWritten = true));
    await this.simulation.sleep(SLOW_MS / 10);
    await read();
    const waits = Number(isWritten);
    await writing;
    this.slow = 'nothing';
    return { 'waits for other requests': waits };
  }

  private async time(work: () => Promise<unknown>): Promise<number> {
    const begun = this.simulation.now;
    await work();
    return this.simulation.now - begun;
  }

  /** Returns an engine that counts its calls, and passes them on. */
  watch(engine: Engine): Engine {
    return {
      open: () => engine.open(),
      close: () => engine.close(),
      snapshot: () => this.watchReader(engine.snapshot()),
      write: async (batch, options) => {
        this.add('batches written');
        if (options.sync) this.add('syncs');
        this.addBatch(batch);
        if (this.slow !== 'nothing') await this.simulation.sleep(SLOW_MS);
        await engine.write(batch, options);
      },
    };
  }

  private watchReader(reader: EngineSnapshot): EngineSnapshot {
    this.add('readers opened');
    return {
      get: (cf, key) => this.read(reader.get(cf, key), (value) => value.length),
      iterator: (cf, range) => this.watchIterator(reader.iterator(cf, range)),
      close: () => reader.close(),
    };
  }

  private watchIterator(iterator: EngineIterator): EngineIterator {
    this.add('iterators opened');
    return {
      next: () => this.read(iterator.next(), ({ key, value }) => key.length + value.length),
      close: () => iterator.close(),
    };
  }

  /** A read that finds nothing counts as a record, too, because the disk has searched for it. */
  private async read<Found>(
    reading: Promise<Found | undefined>,
    countBytes: (found: Found) => number,
  ): Promise<Found | undefined> {
    const found = await reading;
    this.add('records read');
    if (found !== undefined) this.add('bytes read', countBytes(found));
    if (this.slow === 'everything') await this.simulation.sleep(SLOW_MS);
    return found;
  }
}

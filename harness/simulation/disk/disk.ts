import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { type Choices, purpose } from '#harness/simulation/choices/choices';

const LOSES_ALL = purpose('crash: all unsynced batches are lost');
const SURVIVING = purpose('crash: how many unsynced batches survive');
const IN_FLIGHT = purpose('crash: does a batch in flight survive');

/** A batch that was handed to the disk and is not yet complete. */
export interface BatchInFlight {
  readonly number: number;
  readonly batch: WriteBatch;
}

/** How many batches a crash lost and kept. The numbers go into the trace, and are used to report coverage. */
export interface CrashOutcome {
  readonly lost: number;
  readonly survived: number;
  readonly inFlightSurvived: number;
}

/**
 * A store's disk. It outlives the store's incarnations. As in LevelDB, batches are appended to a log in the order in
 * which they take effect, and a sync makes the whole log durable. A crash keeps the synced batches and some prefix of
 * the unsynced ones. If all unsynced batches survive, then each batch that was still being written may survive, too. A
 * batch survives completely or not at all.
 */
export class SimulatedDisk {
  private visible = MemTree.empty();
  private durable = MemTree.empty();
  private unsynced: WriteBatch[] = [];
  private readonly inFlight = new Set<BatchInFlight>();
  private batches = 0;
  private crashes = 0;
  private failure: Error | undefined;
  /** Whether batches take effect in the order in which they begin. Otherwise one may overtake another. */
  keepsOrder = false;
  /** A hook for invariant checkers, called after each batch that took effect. */
  onWritten: ((batch: WriteBatch) => void) | undefined;

  constructor(
    private readonly choices: Choices,
    private readonly storeId: number,
  ) {}

  /** The data that readers see now. */
  get tree(): MemTree {
    return this.visible;
  }

  /** The data that is certain to survive a crash. Invariants check that sent messages depend only on this data. */
  get durableTree(): MemTree {
    return this.durable;
  }

  /** The batches that have not taken effect yet. */
  get writing(): readonly WriteBatch[] {
    return [...this.inFlight].map(({ batch }) => batch);
  }

  /** Makes the next batch that completes fail with `error`. `undefined` cancels this. */
  failNextWrite(error: Error | undefined): void {
    this.failure = error;
  }

  /** Starts to write a batch. The batch takes effect in `complete`. */
  begin(batch: WriteBatch): BatchInFlight {
    const begun = { number: ++this.batches, batch };
    this.inFlight.add(begun);
    return begun;
  }

  /** @throws the error given to `failNextWrite`; then the batch may or may not have taken effect */
  complete(begun: BatchInFlight, sync: boolean): void {
    const failure = this.failure;
    this.failure = undefined;
    // In the debugger, a user can complete a later batch first. Then the earlier ones take effect with it.
    for (const earlier of this.keepsOrder ? this.inFlight : [])
      if (earlier.number < begun.number && this.inFlight.delete(earlier)) this.apply(earlier, false);
    if (!this.inFlight.delete(begun) && this.keepsOrder) return;
    if (failure === undefined || this.survives(begun)) this.apply(begun, sync && failure === undefined);
    if (failure !== undefined) throw failure;
  }

  private apply(begun: BatchInFlight, sync: boolean): void {
    this.visible = this.visible.apply(begun.batch);
    this.unsynced.push(begun.batch);
    if (sync) this.sync();
    this.onWritten?.(begun.batch);
  }

  private sync(): void {
    this.durable = this.visible;
    this.unsynced = [];
  }

  /**
   * Simulates a power failure. `unsynced` says whether unsynced writes survive; by default, this is a random choice.
   */
  crash(unsynced?: 'lost' | 'kept'): CrashOutcome {
    const crashNumber = ++this.crashes;
    const isKept = unsynced === undefined ? undefined : unsynced === 'kept';
    const survivors = this.unsynced.slice(
      0,
      isKept === undefined ? this.survivingPrefix(crashNumber) : isKept ? undefined : 0,
    );
    const lost = this.unsynced.length - survivors.length;
    const late = lost > 0 ? [] : this.survivingInFlight(isKept);
    for (const batch of [...survivors, ...late.map((begun) => begun.batch)]) this.durable = this.durable.apply(batch);
    this.visible = this.durable;
    this.unsynced = [];
    this.inFlight.clear();
    return { lost, survived: survivors.length, inFlightSurvived: late.length };
  }

  /** Erases all data. The node must be down. */
  wipe(): void {
    this.visible = this.durable = MemTree.empty();
  }

  private survivingInFlight(isKept: boolean | undefined): BatchInFlight[] {
    const all = [...this.inFlight];
    const survivors = all.filter((begun) => isKept ?? this.survives(begun));
    return this.keepsOrder ? all.slice(0, survivors.length) : survivors;
  }

  private survivingPrefix(crashNumber: number): number {
    if (this.choices.choose(LOSES_ALL, this.storeId, crashNumber, 2) === 0) return 0;
    return this.choices.choose(SURVIVING, this.storeId, crashNumber, this.unsynced.length + 1);
  }

  private survives(begun: BatchInFlight): boolean {
    return this.choices.choose(IN_FLIGHT, this.storeId, begun.number, 2) === 0;
  }
}

/** Records how a `StandaloneStorage` uses its engine. */
import type { Call, Effect } from '#grader/diagnosis/contracts/contract';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import { peekDisk } from '#harness/simulation/disk/peek';
import type { Engine, EngineSnapshot, WriteBatch } from '#kit/engine';

/** One call of the engine's `write`. */
export interface EngineWrite {
  readonly effect: Effect;
  isDone: boolean;
  isDurable: boolean;
  error?: unknown;
}

type Progress = 'not called' | 'in flight' | 'completed';

export class ObservedEngine {
  readonly standIn: Engine;
  readonly disk: SimulatedDisk | undefined;
  open: Progress = 'not called';
  close: Progress = 'not called';
  readonly writes: EngineWrite[] = [];
  /** The stand-ins of the open snapshots, each with the call that has opened it. */
  readonly snapshots = new Map<EngineSnapshot, Effect>();
  /** The stand-ins of all snapshots, the oldest first. */
  readonly allSnapshots: EngineSnapshot[] = [];

  private readonly unsynced: EngineWrite[] = [];

  constructor(call: Call, engine: Engine, onWrite: (effect: Effect, batch: WriteBatch) => void) {
    this.disk = peekDisk(engine);
    this.standIn = call.standIn(engine, {
      open: (effect) => this.follow('open', effect),
      close: (effect) => this.follow('close', effect),
      write: (effect, batch, options) => {
        const write: EngineWrite = { effect, isDone: false, isDurable: false };
        this.writes.push(write);
        const isSynced = Boolean(options?.sync);
        effect.onReturn(() => this.completed(write, isSynced));
        effect.onThrow((error) => (write.error = error));
        onWrite(effect, batch);
      },
      snapshot: (effect) =>
        effect.replaceResult((snapshot) => {
          const standIn: EngineSnapshot = call.standIn(snapshot, { close: () => this.snapshots.delete(standIn) });
          this.snapshots.set(standIn, effect);
          this.allSnapshots.push(standIn);
          return standIn;
        }),
    });
  }

  /** A sync makes all completed writes durable. */
  private completed(write: EngineWrite, isSynced: boolean): void {
    write.isDone = true;
    this.unsynced.push(write);
    if (isSynced) for (const each of this.unsynced.splice(0)) each.isDurable = true;
  }

  private follow(method: 'open' | 'close', effect: Effect): void {
    if (this[method] === 'not called') this[method] = 'in flight';
    effect.onReturn(() => (this[method] = 'completed'));
  }
}

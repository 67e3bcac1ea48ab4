import type { ScenarioContext } from '#harness/scenario/context';
import type { StorageIterator, StorageReader } from '#kit/storage';

/** The tests have so few data that even a wasteful search needs fewer reads. */
const READS_MAX = 20;

/** Makes one `get` or `next` fail, alone or with all later ones. An iterator that has failed always keeps failing. */
export class ReadFault {
  /** The read that has failed, such as `read 2 (next in "write")`. It is `undefined` until then. */
  failed: string | undefined;
  private readsLeft = Infinity;
  private position = 0;
  private isLasting = false;

  constructor(
    private readonly context: ScenarioContext,
    private readonly actor: string,
    readonly error: Error,
  ) {}

  /**
   * Runs `attempt` with a failing first read, then with a failing second read, and so on, until no read has failed.
   * Each read fails in two attempts. In the second one all later reads fail too, so reading again does not help.
   * @param name identifies these attempts, so that a shrunk run has only the failing one
   */
  async atEachRead(name: string, attempt: () => Promise<void>): Promise<void> {
    let lastReadAt = 0;
    for (const i of this.context.inputs.steps(`failing reads of ${name} on ${this.actor}`, 2 * READS_MAX)) {
      this.position = Math.floor(i / 2) + 1;
      // If no read followed the failed one in the first attempt, the second attempt would be the same.
      if (this.position === lastReadAt) continue;
      this.failed = undefined;
      this.isLasting = i % 2 === 1;
      this.readsLeft = this.position;
      await attempt();
      if (this.failed === undefined) break;
      if (this.readsLeft === 0) lastReadAt = this.position;
    }
    this.readsLeft = Infinity;
  }

  /** Describes the current attempt: `when its read 2 (next in "write") fails`. */
  describe(): string {
    if (this.failed === undefined) return 'when no read fails';
    return `when its ${this.failed} ${this.isLasting ? 'and all later reads fail' : 'fails'}`;
  }

  wrap(reader: StorageReader): StorageReader {
    return Object.freeze<StorageReader>({
      get: (cf, key) => (this.fails(`get in "${cf}"`) ? Promise.reject(this.error) : reader.get(cf, key)),
      iterator: (cf, range) => this.wrapIterator(reader.iterator(cf, range), cf),
      close: () => reader.close(),
    });
  }

  private wrapIterator(iterator: StorageIterator, cf: string): StorageIterator {
    let isBroken = false;
    return Object.freeze<StorageIterator>({
      next: () => {
        isBroken ||= this.fails(`next in "${cf}"`);
        return isBroken ? Promise.reject(this.error) : iterator.next();
      },
      close: () => iterator.close(),
    });
  }

  private fails(call: string): boolean {
    if (--this.readsLeft !== 0) return this.isLasting && this.readsLeft < 0;
    this.failed = `read ${this.position} (${call})`;
    const what = `a read (${call}) fails with an injected error`;
    this.context.simulation.note(this.actor, 'fault', () => ({ what }));
    return true;
  }
}

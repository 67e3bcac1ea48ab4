import { cover } from '#cluster/coverage';
import type { Runtime } from '#kit/runtime';

/**
 * After this time, a command does not count any more: it may wait for a majority that does not come back. In
 * milliseconds.
 */
const PROGRESS_MS_MAX = 2_000;

/**
 * Lets only some large commands in at the same time. A store encodes, copies and sends all commands that arrive
 * together in one turn of its event loop. With many megabytes, that takes longer than an election timeout, and no
 * heartbeat leaves meanwhile: the other stores would elect another leader.
 */
export class LargeCommands {
  private bytes = 0;
  private readonly waiting: { readonly bytes: number; readonly start: () => void }[] = [];

  /** @param maxBytes of the commands in progress. A larger one is in progress alone */
  constructor(
    private readonly maxBytes: number,
    private readonly runtime: Pick<Runtime, 'setTimer'>,
  ) {}

  /** Runs `execute` when there is room for it. The commands begin in their order. */
  async run<Result>(bytes: number, execute: () => Promise<Result>): Promise<Result> {
    if (this.waiting.length > 0 || !this.hasRoomFor(bytes))
      await new Promise<void>((start) => this.waiting.push({ bytes, start }));
    else this.bytes += bytes;
    let isOver = false;
    const end = (): void => {
      if (!isOver) this.end(bytes);
      isOver = true;
    };
    const timer = this.runtime.setTimer(PROGRESS_MS_MAX, end);
    return execute().finally(() => {
      timer.cancel();
      end();
    });
  }

  private hasRoomFor(bytes: number): boolean {
    return this.bytes === 0 || this.bytes + bytes <= this.maxBytes;
  }

  private end(ended: number): void {
    this.bytes -= ended;
    for (let next = this.waiting[0]; next !== undefined && this.hasRoomFor(next.bytes); next = this.waiting[0]) {
      this.waiting.shift();
      this.bytes += next.bytes;
      cover('a large command waited for others');
      next.start();
    }
  }
}

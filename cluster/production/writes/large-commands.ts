import { cover } from '#cluster/coverage';
import { type Caller, waitInQueue } from '#cluster/services/caller';
import type { Runtime } from '#kit/runtime';

/**
 * After this many milliseconds, a command no longer counts against the limit. It may be waiting for a quorum that never
 * returns, and must not block other regions.
 */
const PROGRESS_MS_MAX = 2_000;

interface WaitingCommand {
  readonly bytes: number;
  readonly start: () => void;
}

/**
 * Limits the bytes of large commands in flight. A store encodes, copies and sends all commands that arrive together in
 * one turn of its event loop. With many megabytes, that turn takes longer than an election timeout. No heartbeat leaves
 * meanwhile, so the other stores would elect a new leader.
 */
export class LargeCommands {
  private bytes = 0;
  private readonly waiting: WaitingCommand[] = [];

  /** @param maxBytes the limit for all commands in flight together. A command that exceeds it runs alone */
  constructor(
    private readonly maxBytes: number,
    private readonly runtime: Pick<Runtime, 'setTimer'>,
  ) {}

  /**
   * Runs `execute` as soon as the limit allows it. Commands start in the order of their arrival.
   * @throws Unavailable if the caller leaves before that
   */
  async run<Result>(bytes: number, execute: () => Promise<Result>, caller?: Caller): Promise<Result> {
    if (this.waiting.length > 0 || !this.hasRoomFor(bytes))
      await waitInQueue(caller, (start) => this.enqueue({ bytes, start }));
    else this.bytes += bytes;
    let isOver = false;
    const end = (): void => {
      if (!isOver) this.end(bytes);
      isOver = true;
    };
    const timer = this.runtime.setTimer(PROGRESS_MS_MAX, () => {
      cover('a large command took too long to count against the limit');
      end();
    });
    return execute().finally(() => {
      timer.cancel();
      end();
    });
  }

  /** @returns a function that removes the command from the queue. A smaller one behind it may then have room */
  private enqueue(command: WaitingCommand): () => void {
    this.waiting.push(command);
    return () => {
      this.waiting.splice(this.waiting.indexOf(command), 1);
      this.startWaiting();
    };
  }

  private hasRoomFor(bytes: number): boolean {
    return this.bytes === 0 || this.bytes + bytes <= this.maxBytes;
  }

  private end(ended: number): void {
    this.bytes -= ended;
    this.startWaiting();
  }

  private startWaiting(): void {
    for (let next = this.waiting[0]; next !== undefined && this.hasRoomFor(next.bytes); next = this.waiting[0]) {
      this.waiting.shift();
      this.bytes += next.bytes;
      cover('a large command waited for others');
      next.start();
    }
  }
}

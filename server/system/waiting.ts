/** How commands wait: they say for what, and give up with the reason if nothing moves. */
import { ClusterError } from './cluster-error';

/** What a command still waits for. */
export interface Pending {
  /** Completes the sentence "Waiting for …". */
  readonly what: string;
  /** Why it takes so long, as a clause without a full stop. */
  readonly reason?: string | undefined;
  /** The state of the work. A value that the wait has not seen before is progress, so a cycle of states is none. */
  readonly progress?: string | number | bigint | undefined;
}

export interface WaitOptions {
  /** Prints a line for the user. Default: the wait is silent. */
  readonly say?: ((line: string) => void) | undefined;
  /** The time without progress after which the wait gives up, in milliseconds. Default: one minute. */
  readonly patienceMs?: number | undefined;
  /** Sentences for the user who sees the wait give up: what happens now, and what to do. */
  readonly advice?: string;
  /** The pause between two looks, in milliseconds. Default: 250. */
  readonly intervalMs?: number;
}

/** A wait has made no progress for too long. */
export class GaveUp extends ClusterError {}

const PATIENCE_MS = 60_000;
/** A shorter wait says nothing. It is also the minimum time between two lines. */
const QUIET_MS = 10_000;
/** An unchanged line is repeated after this time. */
const REPEAT_MS = 30_000;
const INTERVAL_MS = 250;

/** One wait. Use it directly only in a loop that has other work, too. Otherwise use `waitUntil` or `waitFor`. */
export class Wait {
  private readonly seen = new Set<Pending['progress']>([undefined]);
  private stalledMs = 0;
  private lookedAtMs = performance.now();
  private saidAtMs = performance.now();
  private said: string | undefined;

  constructor(private readonly options: WaitOptions) {}

  get hasSpoken(): boolean {
    return this.said !== undefined;
  }

  /** Reports that the wait is not over. @throws GaveUp */
  continues({ what, reason, progress }: Pending): void {
    const { say, patienceMs = PATIENCE_MS, advice = '' } = this.options;
    const nowMs = performance.now();
    const text = reason === undefined ? what : `${what}: ${reason}`;
    // A long gap between two looks counts only in part, because this process may have been paused itself.
    const gapMs = Math.min(nowMs - this.lookedAtMs, patienceMs / 3);
    this.stalledMs = this.seen.has(progress) ? this.stalledMs + gapMs : 0;
    this.lookedAtMs = nowMs;
    this.seen.add(progress);
    if (this.stalledMs >= patienceMs)
      throw new GaveUp(`Gave up after ${patienceMs / 1000} s without progress, waiting for ${text}. ${advice}`.trim());
    if (nowMs - this.saidAtMs < (text === this.said ? REPEAT_MS : QUIET_MS)) return;
    say?.(`${text === this.said ? 'Still waiting' : 'Waiting'} for ${text}.`);
    [this.said, this.saidAtMs] = [text, nowMs];
  }
}

/** Calls `look` until it returns a result. @throws GaveUp */
export async function waitUntil<Result>(
  look: () => Promise<Pending | { readonly result: Result }>,
  options: WaitOptions,
): Promise<Result> {
  for (const wait = new Wait(options); ;) {
    const found = await look();
    if ('result' in found) return found.result;
    wait.continues(found);
    await new Promise((resolve) => setTimeout(resolve, options.intervalMs ?? INTERVAL_MS));
  }
}

/** Waits for `work`, and calls `look` meanwhile. To give up does not cancel the work. @throws GaveUp */
export function waitFor<Result>(work: Promise<Result>, look: () => Pending, options: WaitOptions): Promise<Result> {
  const wait = new Wait(options);
  let timer: NodeJS.Timeout | undefined;
  const stalled = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      try {
        wait.continues(look());
      } catch (error) {
        reject(error as Error);
      }
    }, options.intervalMs ?? INTERVAL_MS);
  });
  return Promise.race([work, stalled]).finally(() => clearInterval(timer));
}

/** The progress of this process's own work: its processor time, in steps that an idle process takes rarely. */
export function workDone(): number {
  const { user, system } = process.cpuUsage();
  return Math.floor((user + system) / 500_000);
}

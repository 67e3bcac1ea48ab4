import { isOutputUseful } from '#server/store-process/process-output';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { printError } from '#cli/print';
import type { ResolvedChanges } from '#kit/changes/change';
import { Unavailable } from '#kit/unavailable';

export interface Feed {
  next(): Promise<ResolvedChanges>;
  readonly from: bigint;
  /** The feed ends when it has delivered all changes up to this timestamp. With `undefined`, it never ends. */
  readonly until: bigint | undefined;
}

/** The pause between two requests to all regions, in milliseconds. */
const PAUSE_MS = 200;
/** The user is warned if the feed makes no progress for this long. */
const SILENCE_MS = 10_000;

/** Gives the changes of a feed to `take`, until it ends or the process is told to stop. */
export async function follow(feed: Feed, take: (found: ResolvedChanges) => Promise<void>): Promise<ExitCode> {
  let isStopped = false;
  let wake = (): void => undefined;
  const stop = (): void => {
    isStopped = true;
    wake();
  };
  process.once('SIGINT', stop).once('SIGTERM', stop);
  const progress = new Progress(feed.from);
  while (!isStopped && isOutputUseful()) {
    const found = await nextOf(feed);
    if (found !== undefined) await take(found);
    progress.report(found?.resolved);
    if (feed.until !== undefined && found !== undefined && found.resolved >= feed.until) break;
    await new Promise<void>((resolve) => {
      wake = resolve;
      setTimeout(resolve, PAUSE_MS);
    });
  }
  process.off('SIGINT', stop).off('SIGTERM', stop);
  return EXIT.pass;
}

/** The next changes of the feed, or `undefined` if the cluster is unavailable. */
async function nextOf(feed: Feed): Promise<ResolvedChanges | undefined> {
  try {
    return await feed.next();
  } catch (error) {
    if (error instanceof Unavailable) return undefined;
    throw error;
  }
}

/** Tells the user when the feed stalls, and when it resumes. */
class Progress {
  private since = performance.now();
  private isSilent = false;

  constructor(private resolved: bigint) {}

  report(resolved: bigint | undefined): void {
    if (resolved !== undefined && resolved > this.resolved) {
      if (this.isSilent) printError('The feed continues.');
      this.resolved = resolved;
      this.since = performance.now();
      this.isSilent = false;
    } else if (!this.isSilent && performance.now() - this.since > SILENCE_MS) {
      printError('The feed waits: a region does not answer, or a transaction has not ended.');
      this.isSilent = true;
    }
  }
}

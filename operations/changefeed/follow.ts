import { totalBytes } from '#cluster/changes/change-size';
import { type AddressProblem, withProblems } from '#cluster/client/connection-problem';
import { type Pending, Wait } from '#server/system/waiting';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { printError } from '#cli/print';
import { hideProgress, showInTerminal } from '#cli/progress/progress';
import type { ResolvedChanges } from '#kit/changes/change';
import { Unavailable } from '#kit/unavailable';

export interface Feed {
  next(): Promise<ResolvedChanges>;
  /** The recent problems of the stores. */
  problems(): readonly AddressProblem[];
  readonly from: bigint;
  /** The cluster's timestamp when the feed began. */
  readonly present: bigint;
  /** The feed ends when it has delivered all changes up to this timestamp. With `undefined`, it never ends. */
  readonly until: bigint | undefined;
}

/** The pause between two requests to all regions, in milliseconds. */
const PAUSE_MS = 200;

/** There is no pause after this many bytes of changes, because more of them probably wait. */
const BUSY_BYTES = 256 * 1024;

/** Takes the changes of a feed. If it cannot take them now, it says for what it waits, and gets them again. */
export type ChangeSink = (found: ResolvedChanges) => Promise<Pending | void>;

function stalled(feed: Feed): Pending {
  const reason = withProblems('a region does not answer, or a transaction has not ended', feed.problems());
  return { what: 'the next changes', reason };
}

/**
 * Gives the changes of a feed to `take`, until it ends or the process is told to stop.
 * @returns `interrupted` if a feed with an end was stopped before it, because its output is not whole
 * @throws GaveUp if a feed with an end makes no progress. An endless feed outlasts every outage
 */
export async function follow(feed: Feed, take: ChangeSink): Promise<ExitCode> {
  let isStopped = false;
  let wake = (): void => undefined;
  const stop = (): void => {
    isStopped = true;
    showInTerminal('Finishing the current changes');
    wake();
  };
  process.once('SIGINT', stop).once('SIGTERM', stop);
  const progress = new Progress(feed);
  showInTerminal('Reading the changes up to now');
  let refused: ResolvedChanges | undefined;
  let isAtEnd = false;
  while (!isStopped) {
    const found: ResolvedChanges | undefined = refused ?? (await nextOf(feed));
    const pending: Pending | void = found === undefined ? stalled(feed) : await take(found);
    refused = pending === undefined ? undefined : found;
    const isBehind = pending === undefined && progress.isCatchingUp(found!);
    isAtEnd = pending === undefined && feed.until !== undefined && found!.resolved >= feed.until;
    if (isAtEnd) break;
    if (pending !== undefined) progress.waits(pending);
    else progress.reached(found!.resolved);
    // A feed that has caught up is silent as long as nothing changes.
    if (pending === undefined && found!.resolved >= feed.present && !isStopped) hideProgress();
    await new Promise<void>((resolve) => {
      wake = resolve;
      setTimeout(resolve, isBehind ? 0 : PAUSE_MS);
    });
  }
  process.off('SIGINT', stop).off('SIGTERM', stop);
  return isAtEnd || feed.until === undefined ? EXIT.pass : EXIT.interrupted;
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
  private wait: Wait | undefined;
  private resolved: bigint;

  constructor(private readonly feed: Feed) {
    this.resolved = feed.from;
  }

  /** Whether these changes advance the feed, and the next ones can be expected at once. */
  isCatchingUp({ transactions, resolved }: ResolvedChanges): boolean {
    if (resolved <= this.resolved) return false;
    return resolved < this.feed.present || totalBytes(transactions.flatMap(({ changes }) => changes)) >= BUSY_BYTES;
  }

  reached(resolved: bigint): void {
    if (resolved <= this.resolved) return this.waits(stalled(this.feed));
    if (this.wait?.hasSpoken) printError('The feed continues.');
    this.resolved = resolved;
    this.wait = undefined;
  }

  waits(pending: Pending): void {
    this.wait ??= new Wait({
      say: printError,
      patienceMs: this.feed.until === undefined ? Infinity : undefined,
      advice: `The feed is complete up to timestamp ${this.resolved}. Check the stores: npx typekv cluster status`,
    });
    this.wait.continues(pending);
  }
}

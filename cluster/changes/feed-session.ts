import type { RegionFeed } from '#labs/lab6c/region-feed';
import { compareBytes, toHex } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import { Unavailable } from '#kit/unavailable';

import { type ChangePosition, compareChanges, isBefore } from './change-position';

export interface ChangesPage {
  readonly changes: readonly Change[];
  /** Whether there are more changes up to `resolved`. */
  readonly hasMore: boolean;
  readonly resolved: bigint;
}

/** So many bytes of keys and values are in one page. A larger change is alone. */
const PAGE_BYTES = 4 * 1024 * 1024;

/**
 * The feed of one region for one reader. It keeps the changes that the reader has not confirmed: if an answer is lost,
 * the same request comes again. A request confirms all changes before its position.
 */
export class FeedSession {
  /** Up to `resolved`, in their order. */
  private complete: Change[] = [];
  /** After `resolved`, by commit timestamp and key: the feed may find a change twice. */
  private readonly later = new Map<string, Change>();
  private resolved: bigint;
  /** Completes after the last request. A reader that waited too long for an answer sends the next request earlier. */
  private turn: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly feed: Pick<RegionFeed, 'next'>,
    private confirmed: ChangePosition,
  ) {
    // The reader can lack a part of the changes at this timestamp.
    this.resolved = confirmed.timestamp - 1n;
  }

  /** Whether the session still has all changes from the position on. */
  canContinue({ timestamp, key }: ChangePosition): boolean {
    const { confirmed } = this;
    return timestamp === confirmed.timestamp ? compareBytes(key, confirmed.key) >= 0 : timestamp > confirmed.timestamp;
  }

  next(from: ChangePosition): Promise<ChangesPage> {
    const page = this.turn.then(() => this.page(from));
    this.turn = page.catch(() => undefined);
    return page;
  }

  private async page(from: ChangePosition): Promise<ChangesPage> {
    if (!this.canContinue(from))
      throw new Unavailable('a later request has confirmed the changes that this one asks for');
    this.confirmed = from;
    const first = this.complete.findIndex((change) => !isBefore(change, from));
    this.complete = first < 0 ? [] : this.complete.slice(first);
    if (this.complete.length === 0) await this.read();
    const end = endOfPage(this.complete);
    return { changes: this.complete.slice(0, end), hasMore: end < this.complete.length, resolved: this.resolved };
  }

  private async read(): Promise<void> {
    const { changes, resolved } = await this.feed.next();
    for (const change of changes)
      if (change.commitTimestamp > this.resolved && !isBefore(change, this.confirmed))
        this.later.set(`${change.commitTimestamp} ${toHex(change.key)}`, change);
    for (const [name, change] of this.later) {
      if (change.commitTimestamp > resolved) continue;
      this.later.delete(name);
      this.complete.push(change);
    }
    this.complete.sort(compareChanges);
    this.resolved = resolved;
  }
}

function endOfPage(changes: readonly Change[]): number {
  let bytes = 0;
  const end = changes.findIndex(
    ({ key, value }, i) => (bytes += key.length + (value?.length ?? 0)) > PAGE_BYTES && i > 0,
  );
  return end < 0 ? changes.length : end;
}

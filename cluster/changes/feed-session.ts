import { cover } from '#cluster/coverage';
import type { RegionFeed } from '#labs/lab6c/region-feed';
import { type Caller, CallerLeft } from '#cluster/services/caller';
import { CHANGE_BYTES } from '#cluster/store/applied-writes';
import { compareBytes, toHex } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import { Unavailable } from '#kit/unavailable';

import { type ChangePosition, compareChanges, isBefore } from './change-position';
import { totalBytes } from './change-size';

export interface ChangesPage {
  readonly changes: readonly Change[];
  /** Whether the page ends inside a transaction. Then further pages have changes up to `resolved`. */
  readonly hasMore: boolean;
  readonly resolved: bigint;
}

/** The maximum size of the keys and values in one page, in bytes. A larger change gets a page of its own. */
export const PAGE_BYTES = 4 * 1024 * 1024;

/**
 * A store's state for one reader of one region's feed. It buffers changes until the reader acknowledges them, because
 * the reader repeats its request if a response is lost. A request acknowledges all changes before its position.
 */
export class FeedSession {
  /** The unacknowledged changes with commit timestamps up to `resolved`, in the order of the feed. */
  private complete: Change[] = [];
  /**
   * The changes with commit timestamps after `resolved`. They are keyed by timestamp and key, which removes duplicates.
   */
  private readonly later = new Map<string, Change>();
  private resolved: bigint;
  /** Whether a read of the feed has failed. It may have consumed changes that it never returned. */
  private hasFailed = false;
  /** The tail of the queue that serializes requests. Requests can overlap, because a reader retries after a timeout. */
  private turn: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly feed: Pick<RegionFeed, 'next'>,
    private confirmed: ChangePosition,
    private readonly pageBytes = (): number => PAGE_BYTES,
  ) {
    // The reader may have received only some of the changes that were committed at `confirmed.timestamp`, so treat only
    // the earlier timestamps as resolved.
    this.resolved = confirmed.timestamp - 1n;
  }

  /** The size of the buffered changes. */
  get bytes(): number {
    return totalBytes(this.complete) + totalBytes(this.later.values());
  }

  /** Whether the session can serve a request at this position: it has not discarded any change from there on. */
  canContinue({ timestamp, key }: ChangePosition): boolean {
    const { confirmed } = this;
    if (this.hasFailed) return false;
    return timestamp === confirmed.timestamp ? compareBytes(key, confirmed.key) >= 0 : timestamp > confirmed.timestamp;
  }

  next(from: ChangePosition, caller?: Caller): Promise<ChangesPage> {
    const page = this.turn.then(() => (caller?.hasLeft === true ? Promise.reject(new CallerLeft()) : this.page(from)));
    this.turn = page.catch(() => undefined);
    return page;
  }

  private async page(from: ChangePosition): Promise<ChangesPage> {
    if (this.hasFailed) throw new Unavailable('an earlier request for these changes has failed');
    if (!this.canContinue(from))
      throw new Unavailable('a later request has confirmed the changes that this one asks for');
    this.confirmed = from;
    const first = this.complete.findIndex((change) => !isBefore(change, from));
    this.complete = first < 0 ? [] : this.complete.slice(first);
    if (this.complete.length === 0) await this.read();
    const page = this.complete.slice(0, endOfPage(this.complete, this.pageBytes()));
    const omitted = this.complete[page.length]?.commitTimestamp;
    if (omitted !== undefined) cover('a page of a feed was full');
    if (omitted === undefined || omitted === page[0]!.commitTimestamp)
      return { changes: page, hasMore: omitted !== undefined, resolved: this.resolved };
    // The page ends between two transactions, so the reader can use it before it asks for the next one.
    const changes = page.filter(({ commitTimestamp }) => commitTimestamp < omitted);
    return { changes, hasMore: false, resolved: omitted - 1n };
  }

  private async read(): Promise<void> {
    let found: RegionChanges;
    try {
      found = await this.feed.next();
    } catch (error) {
      this.hasFailed = true;
      throw error;
    }
    const { changes, resolved } = found;
    for (const change of changes)
      if (change.commitTimestamp > this.resolved)
        this.later.set(`${change.commitTimestamp} ${toHex(change.key)}`, change);
    for (const [name, change] of this.later) {
      if (change.commitTimestamp > resolved) continue;
      this.later.delete(name);
      // Another leader may have delivered the change, even after this session had buffered it.
      if (!isBefore(change, this.confirmed)) this.complete.push(change);
    }
    this.complete.sort(compareChanges);
    this.resolved = resolved;
  }
}

/** The number of changes is limited, too. Deletes have no values, so the bytes alone would allow millions. */
function endOfPage(changes: readonly Change[], maxBytes: number): number {
  const countMax = Math.ceil(maxBytes / CHANGE_BYTES);
  let bytes = 0;
  const end = changes.findIndex(
    ({ key, value }, i) => i === countMax || ((bytes += key.length + (value?.length ?? 0)) > maxBytes && i > 0),
  );
  return end < 0 ? changes.length : end;
}

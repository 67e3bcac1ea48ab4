import type { ChangeMerger } from '#labs/lab6c/change-merger';
import type { RegionRequests } from '#cluster/client/region-requests';
import { EMPTY_BYTES, compareBytes, equalBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { firstUserKeyFrom, lockKey } from '#kit/mvcc/keys';
import { intersection } from '#kit/store/key-range';
import { type ChangedKey, ChangesRequest } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';

import { afterChange, afterTimestamp } from './change-position';

export interface RegionChangesOptions {
  readonly requests: Pick<RegionRequests, 'send' | 'regionOf'>;
  /** A number that no other reader has. */
  readonly feedId: number;
  /** The user keys of the feed, as they are stored. */
  readonly range: KeyRange;
  /** See `RegionFeedOptions`. */
  readonly skipsCopies: boolean;
}

type BoundedRange = KeyRange & { readonly start: Uint8Array };

/** Asks the regions of a feed for their changes, and gives the answers to the merger. */
export class RegionChanges {
  constructor(
    private readonly options: RegionChangesOptions,
    private readonly merger: ChangeMerger,
  ) {}

  /** Asks each region once, all at the same time. A region that does not answer is left out. */
  async read(): Promise<void> {
    const starts = await this.regionStarts();
    await Promise.all(starts.map((start, i) => this.readFrom(start, starts[i + 1] ?? this.options.range.end)));
  }

  /** Only a guess: regions can be split. */
  private async regionStarts(): Promise<Uint8Array[]> {
    const { requests, range } = this.options;
    const starts: Uint8Array[] = [];
    for (let next: Uint8Array | undefined = range.start ?? EMPTY_BYTES; next !== undefined;) {
      starts.push(next);
      const region = await requests.regionOf(lockKey(next));
      next = region && this.rangeIn(region, next).end;
      if (next === undefined || (range.end !== undefined && compareBytes(next, range.end) >= 0)) break;
    }
    return starts;
  }

  private async readFrom(start: Uint8Array, end: Uint8Array | undefined): Promise<void> {
    for (
      let next: Uint8Array | undefined = start;
      next !== undefined && (end === undefined || compareBytes(next, end) < 0);
    )
      next = await this.readRegion(next);
  }

  /**
   * Reads the region of a key from there on.
   * @returns its end; `undefined` if it does not answer, or if no keys follow
   */
  private async readRegion(start: Uint8Array): Promise<Uint8Array | undefined> {
    let range: BoundedRange | undefined;
    let from = afterTimestamp(0n);
    let changes: Change[] = [];
    for (;;) {
      const reply = await this.options.requests.send('kvChanges', lockKey(start), (context, region) => {
        const current = this.rangeIn(region, start);
        if (range === undefined || !isSame(range, current))
          [range, from, changes] = [current, afterTimestamp(this.merger.resolvedIn(current)), []];
        const { feedId, skipsCopies: skipCopies } = this.options;
        const keys = { startKey: current.start, endKey: current.end ?? EMPTY_BYTES };
        return ChangesRequest.create({
          context,
          feedId,
          ...keys,
          fromVersion: from.timestamp,
          fromKey: from.key,
          skipCopies,
        });
      });
      if (reply.kind !== 'answered') return undefined;
      const { response } = reply;
      changes.push(...response.changes.map(decodeChange));
      if (response.hasMore) from = afterChange(changes.at(-1)!);
      else {
        this.merger.add(range!, { changes, resolved: response.resolvedVersion });
        return range!.end;
      }
    }
  }

  /** The user keys of the feed in a region, from `start` on. */
  private rangeIn({ endKey }: Region, start: Uint8Array): BoundedRange {
    const end = endKey.length === 0 ? {} : { end: firstUserKeyFrom(endKey) };
    return { ...intersection(end, this.options.range), start };
  }
}

function isSame(left: KeyRange, right: KeyRange): boolean {
  return left.end === undefined || right.end === undefined ? left.end === right.end : equalBytes(left.end, right.end);
}

function decodeChange({ key, value, deleted, startVersion, commitVersion }: ChangedKey): Change {
  return { key, value: deleted ? undefined : value, startTimestamp: startVersion, commitTimestamp: commitVersion };
}

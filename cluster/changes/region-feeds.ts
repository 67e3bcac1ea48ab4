import { RegionFeed } from '#labs/lab6c/region-feed';
import type { WriteSubscription } from '#cluster/store/applied-writes';
import { RegionAccess, type RegionHost } from '#cluster/store/service/kv-service';
import type { ReadBarrier } from '#cluster/transactions/read-barrier';
import type { RegionFeedHost, RegionRead } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import type { StorageReader } from '#kit/storage';
import { contains, intersection } from '#kit/store/key-range';
import { Unavailable } from '#kit/unavailable';
import type { RaftRequestHeader } from '#kit/wire/raft-command';

import type { ChangePosition } from './change-position';
import { FeedSession } from './feed-session';

export interface RegionFeedsEnvironment {
  readonly store: RegionHost;
  readonly barrier: ReadBarrier;
  readonly timestamp: () => Promise<bigint>;
}

export interface FeedRequest {
  readonly header: RaftRequestHeader;
  /** The keys to watch, encoded like the boundaries of regions. */
  readonly range: KeyRange;
  readonly from: ChangePosition;
  readonly skipsCopies: boolean;
}

interface OpenFeed {
  readonly session: FeedSession;
  readonly follower: () => WriteSubscription | undefined;
}

/**
 * The open feed sessions of a store, one per reader and region. A session that is not polled for a minute is dropped,
 * and the next request of its reader opens a new one.
 */
export class RegionFeeds {
  private readonly regions: RegionAccess;
  private readonly open = new Map<string, OpenFeed>();

  constructor(private readonly environment: RegionFeedsEnvironment) {
    this.regions = new RegionAccess(environment.store);
  }

  /**
   * Returns the open session with this name, or opens a new one if there is none that can serve the request.
   * @param name identifies the reader, the region and the region's version
   */
  session(name: string, request: FeedRequest): FeedSession {
    const known = this.open.get(name);
    if (known?.session.canContinue(request.from) === true) {
      // The first scan of a region can outlast many requests. If its subscription expired, it would begin again.
      known.follower()?.renew();
      return known.session;
    }
    this.forget(name);
    const opened: OpenFeed = this.start(request, () => this.open.get(name) === opened && this.open.delete(name));
    this.open.set(name, opened);
    return opened.session;
  }

  forget(name: string): void {
    this.open.get(name)?.follower()?.lose();
    this.open.delete(name);
  }

  /** @param onLost is called when the session can no longer follow the region, so that its buffers can be freed */
  private start({ header, range, from, skipsCopies }: FeedRequest, onLost: () => void): OpenFeed {
    const { barrier, timestamp, store } = this.environment;
    let follower: WriteSubscription | undefined;
    const read = async (): Promise<RegionRead> => {
      await barrier.pass();
      const isFirst = follower === undefined;
      // Subscribe to the writes before taking the snapshot, so that no write falls between the two.
      follower ??= store.peer(header.regionId)?.subscribeToWrites();
      if (follower !== undefined) follower.onLost = onLost;
      const confirmed = await this.regions.snapshot(header);
      const applied = follower?.take();
      const reader =
        applied !== undefined && applied.length > 0 ? this.renewed(confirmed.reader, header) : confirmed.reader;
      if (applied !== undefined)
        return { reader: within(range, reader), applied: isFirst ? [] : applied.map((batch) => inRange(batch, range)) };
      reader.close();
      throw new Unavailable('the store has not followed all writes of the region: the feed must begin again');
    };
    const host: RegionFeedHost = { timestamp, read };
    // The reader may have received only some of the changes at `from.timestamp`, so start just before it.
    const session = new FeedSession(new RegionFeed(host, { from: from.timestamp - 1n, skipsCopies }), from);
    return { session, follower: () => follower };
  }

  /** The feed looks up the values of the applied batches, which may be newer than the confirmed snapshot. */
  private renewed(confirmed: StorageReader, header: RaftRequestHeader): StorageReader {
    confirmed.close();
    const latest = this.regions.leaderSnapshot(header);
    if (latest === undefined) throw new Unavailable('the leader of the region has changed: the feed must begin again');
    return latest.reader;
  }
}

/** Copies the operations, because all feeds of the region get the same batch. */
function inRange(batch: RegionRead['applied'][number], range: KeyRange): RegionRead['applied'][number] {
  return batch.filter(({ key }) => contains(range, key)).map((operation) => ({ ...operation }));
}

function within(range: KeyRange, reader: StorageReader): StorageReader {
  return {
    get: (cf, key) => reader.get(cf, key),
    iterator: (cf, own = {}) => reader.iterator(cf, intersection(own, range)),
    close: () => reader.close(),
  };
}

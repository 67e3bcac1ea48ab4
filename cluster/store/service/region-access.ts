import { TypeKVError } from '#kit/errors';
import type { WriteBatch } from '#kit/engine';
import { readCommand, writeCommand } from '#kit/store/command';
import { versionOf } from '#kit/store/region';
import { RegionRefusal, epochNotMatch, regionNotFound } from '#kit/store/region-errors';
import type { Context } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdResponse, RaftRequestHeader } from '#kit/wire/raft-command';

import type { Peer } from '../peer';
import type { Store } from '../store';
import { RegionReader } from './region-storage';

/** The methods of a store that its services use. `Store` implements them with Raft, and `MemoryStore` without. */
export interface RegionHost extends Pick<Store, 'execute' | 'leaderSnapshot' | 'regionOf'> {
  /** The store's peer of a region; `undefined` if it has none. */
  peer(regionId: number): Pick<Peer, 'region' | 'followWrites'> | undefined;
}

/** A snapshot of a region, and the term in which it was current. */
export interface RegionSnapshot {
  /** Sees only the data of the region. The receiver closes it. */
  readonly reader: RegionReader;
  readonly term: number;
}

/** Reads and writes the regions of a store through their logs, for the services of clients. */
export class RegionAccess {
  constructor(private readonly store: RegionHost) {}

  /**
   * The header for the commands of a request. Without a context, the request is for the region on this store that
   * contains `key`.
   */
  headerOf(context: Context | undefined, key: Uint8Array): RaftRequestHeader {
    const { regionId = 0, peer, regionEpoch, term = 0 } = context ?? {};
    if (regionId !== 0) return { regionId, peer, regionEpoch, term };
    const found = this.store.regionOf(key);
    return { regionId: found, peer, regionEpoch: this.store.peer(found)?.region.regionEpoch, term };
  }

  /**
   * A snapshot that sees every write that was acknowledged before the call.
   * @throws RegionRefusal; Unavailable
   */
  async snapshot(header: RaftRequestHeader): Promise<RegionSnapshot> {
    const { reader, response } = await this.store.execute(readCommand(header));
    checkAccepted(response);
    if (reader === undefined) throw new TypeKVError('InvalidArgument', 'a read was answered without a reader');
    try {
      return { reader: new RegionReader(reader, regionOf(header, response)), term: response.header!.currentTerm };
    } catch (error) {
      reader.close();
      throw error;
    }
  }

  /**
   * Without the log: see `leaderSnapshot` of a store. `undefined` if there is none, or if the region has changed since
   * the header was made.
   */
  leaderSnapshot({ regionId, regionEpoch }: RaftRequestHeader): RegionSnapshot | undefined {
    const snapshot = this.store.leaderSnapshot(regionId);
    if (snapshot === undefined) return undefined;
    const { reader, region, term } = snapshot;
    if (regionEpoch === undefined || versionOf(region) === versionOf({ regionEpoch }))
      return { reader: new RegionReader(reader, region), term };
    reader.close();
    return undefined;
  }

  /**
   * Completes when the batch is applied.
   * @throws RegionRefusal if it is not, and never will be; Unavailable if that is not known
   */
  async write(header: RaftRequestHeader, batch: WriteBatch): Promise<void> {
    const { response } = await this.store.execute(writeCommand(header, batch));
    checkAccepted(response);
  }
}

function checkAccepted({ header }: RaftCmdResponse): void {
  if (header?.error !== undefined) throw new RegionRefusal(header.error);
}

/**
 * The region that the reader of a response may see: the one in the response. A split may have been applied between the
 * read and its answer. Then the other half may have newer data on another store, and the sender does not know where the
 * read has to end: it must look up the region again.
 *
 * @throws RegionRefusal
 */
function regionOf({ regionId, regionEpoch }: RaftRequestHeader, { responses }: RaftCmdResponse): Region {
  const region = responses[0]?.snap?.region;
  if (region === undefined) throw new RegionRefusal(regionNotFound(regionId));
  if (regionEpoch !== undefined && versionOf(region) !== versionOf({ regionEpoch }))
    throw new RegionRefusal(epochNotMatch([region]));
  return region;
}

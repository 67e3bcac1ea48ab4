/**
 * The scripted tests are written with short keys and small numbers, such as region 7 from "d" to "m". Some seeds turn
 * them into long keys and large numbers. With the default settings, every value stays as it is written.
 */
import { EPOCH_OFFSET, EXTRA_PEERS, ID_FACTOR, extraPeers } from '#grader/parts/scenarios/regions/settings';
import { KEY_PREFIX, TERM_OFFSET, withPrefix } from '#grader/parts/scenarios/settings';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding } from '#harness/scenario/padding';
import type { Peer, Region, RegionEpoch } from '#kit/wire/meta';
import type { AdminRequest } from '#kit/wire/raft-command';

/** Defaults for the tests that use `RegionValues`. Three seeds see both values of each setting. */
export const VARIED_DEFAULTS = {
  ...SCRIPTED_DEFAULTS,
  seeds: 3,
  settings: [{ ...KEY_PREFIX, values: [40, 1_100] }, ID_FACTOR, EPOCH_OFFSET, TERM_OFFSET, EXTRA_PEERS, PADDING],
};

/** A real region has a few peers, but `maxReplicas` has no upper limit. */
const PEERS_MAX = 300;

/** The stores of a region with hundreds of peers. They begin with 1 to 3, and include none of `extraPeers`. */
export function manyStores(context: ScenarioContext): readonly number[] {
  return [1, 2, 3, ...Array.from({ length: padding(context, 'other peers', PEERS_MAX) }, (_, i) => 100 + i)];
}

/** Each method takes a value as a test writes it, and returns the value for this run. */
export class RegionValues {
  constructor(private readonly context: ScenarioContext) {}

  id(id: number): number {
    return id * this.context.setting(ID_FACTOR);
  }

  term(term: number): number {
    return term + this.context.setting(TERM_OFFSET);
  }

  key(key: Data): Uint8Array {
    return withPrefix(this.context, KEY_PREFIX, dataBytes(key));
  }

  peer({ id, storeId }: Peer): Peer {
    return { id: this.id(id), storeId: this.id(storeId) };
  }

  epoch({ version, confVer }: RegionEpoch): RegionEpoch {
    const offset = this.context.setting(EPOCH_OFFSET);
    return { confVer: confVer + offset, version: version + offset };
  }

  /** @param extra the peers that come before those of the region */
  region({ id, startKey, endKey, regionEpoch, peers }: Region, extra = extraPeers(this.context)): Region {
    return {
      id: this.id(id),
      startKey: this.key(startKey),
      endKey: this.key(endKey),
      regionEpoch: this.epoch(regionEpoch!),
      peers: [...extra, ...peers].map((peer) => this.peer(peer)),
    };
  }

  request(request: AdminRequest, extra = extraPeers(this.context)): AdminRequest {
    const { cmdType, changePeer, transferLeader, split } = request;
    if (changePeer !== undefined) return { cmdType, changePeer: { ...changePeer, peer: this.peer(changePeer.peer!) } };
    if (transferLeader !== undefined) return { cmdType, transferLeader: { peer: this.peer(transferLeader.peer!) } };
    if (split === undefined) return request;
    const newPeerIds = [...extra.map(({ id }) => 800 + id), ...split.newPeerIds].map((id) => this.id(id));
    return {
      cmdType,
      split: { splitKey: this.key(split.splitKey), newRegionId: this.id(split.newRegionId), newPeerIds },
    };
  }
}

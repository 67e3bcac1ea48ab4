/** The random tests draw short keys and small numbers. Some seeds turn them into long keys and large numbers. */
import { EPOCH_OFFSET, ID_FACTOR, SIZE_FACTOR, extraPeers } from '#grader/parts/scenarios/regions/settings';
import { KEY_PREFIX, TERM_OFFSET, withPrefix } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { BalanceStore } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

export const REPORTS_SNAPSHOTS: Setting<boolean> = {
  name: 'reportsSnapshots',
  meaning: 'Whether heartbeats have the field `snapshotKilobytes`, which must not change any decision.',
  default: false,
  values: [true, false],
};

export function variedInfo(context: ScenarioContext, info: RegionInfo): RegionInfo {
  const [factor, offset] = [context.setting(ID_FACTOR), context.setting(EPOCH_OFFSET)];
  const variedPeer = ({ id, storeId }: Peer): Peer => ({ id: id * factor, storeId: storeId * factor });
  // The extra peers are pending, so that both lists get long.
  const extra = extraPeers(context).map((peer) => ({ ...peer, id: 100 * info.region.id + peer.id }));
  const { id, startKey, endKey, regionEpoch, peers } = info.region;
  const pendingPeers = [...extra, ...info.pendingPeers].map(variedPeer);
  const reportsSnapshots = context.setting(REPORTS_SNAPSHOTS) && pendingPeers.length > 0;
  return {
    region: {
      id: id * factor,
      startKey: withPrefix(context, KEY_PREFIX, startKey),
      endKey: withPrefix(context, KEY_PREFIX, endKey),
      regionEpoch: { version: regionEpoch!.version + offset, confVer: regionEpoch!.confVer + offset },
      peers: [...extra, ...peers].map(variedPeer),
    },
    leader: variedPeer(info.leader),
    term: info.term + context.setting(TERM_OFFSET),
    pendingPeers,
    approximateSize: info.approximateSize * context.setting(SIZE_FACTOR),
    ...(reportsSnapshots && { snapshotKilobytes: 500 * (info.approximateSize % 3) }),
  };
}

export function variedStore(context: ScenarioContext, { id, size, isUp }: BalanceStore): BalanceStore {
  return { id: id * context.setting(ID_FACTOR), size: size * context.setting(SIZE_FACTOR), isUp };
}

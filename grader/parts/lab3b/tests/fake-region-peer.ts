import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { frozen } from '#harness/simulation/own-data';
import type { InitialPeer } from '#kit/store/initial-peer';
import { peerOnStore } from '#kit/store/region';
import type { RegionPeer } from '#kit/store/region-peer';
import type { Region } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';
import { callsFake } from '#harness/trace/facts';

import { FakeRegionRaft } from './fake-region-raft';
import { copyRegion } from './regions';

/** A fake peer of a region that changes. The test supplies what the store would know about other regions. */
export class FakeRegionPeer extends FakePeer {
  declare readonly raft: FakeRegionRaft;
  declare readonly view: RegionPeer;
  /** The results of `hardStateOf`, keyed by region id. */
  readonly hardStates = new Map<number, HardState>();
  /** The results of `tombstoneOf`, keyed by region id. */
  readonly tombstones = new Map<number, Region>();
  /** The arguments of all calls of `startPeer`. */
  readonly started: InitialPeer[] = [];
  /** The arguments of all calls of `discard`. */
  readonly discarded: Region[] = [];
  /**
   * Called on each call of `startPeer` and `discard`.
   * @param regionId the region that is started or discarded
   */
  onHostCall: (what: 'startPeer' | 'discard', regionId: number) => void = () => undefined;

  constructor(region: Region, storeId = 1) {
    const self = { ...peerOnStore(region, storeId)! };
    const members = region.peers.map(({ id }) => id);
    // A `FakePeer` looks for itself on store 1, so we replace its region and its peer afterwards.
    super(region.id, { ...region, peers: [{ ...self, storeId: 1 }] }, (id) => new FakeRegionRaft(id, members));
    Object.assign(this, { self, region: copyRegion(region) });
    Object.assign(this, { view: this.regionView() });
  }

  private startPeer(initial: InitialPeer): void {
    this.raft.onCall(callsFake('startPeer', { given: `of region ${initial.region.id}` }));
    this.started.push({ ...initial, region: frozen(initial.region) });
    this.onHostCall('startPeer', initial.region.id);
  }

  private discard(region: Region): void {
    this.raft.onCall(callsFake('discard', { given: `of region ${region.id}` }));
    this.discarded.push(frozen(region));
    this.onHostCall('discard', region.id);
  }

  /** Returns a view that exposes only the members of `RegionPeer`. */
  private regionView(): RegionPeer {
    const more: Omit<RegionPeer, keyof FakePeer['view']> & Pick<RegionPeer, 'self'> = {
      self: frozen({ ...this.self }),
      hardStateOf: (regionId) => ({ ...(this.hardStates.get(regionId) ?? { term: 0, vote: 0, commit: 0 }) }),
      tombstoneOf: ({ id }) => frozen(this.tombstones.get(id)),
      startPeer: (initial) => this.startPeer(initial),
      discard: (region) => this.discard(region),
    };
    // Copy property descriptors, so that getters and setters keep working.
    const members = { ...Object.getOwnPropertyDescriptors(this.view), ...Object.getOwnPropertyDescriptors(more) };
    return Object.freeze(Object.defineProperties({}, members) as RegionPeer);
  }
}

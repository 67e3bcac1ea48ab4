import type { ObservedPeer, StoreObserver } from '#cluster/store/store-observer';
import { confVerOf, isInitialized, printRange, versionOf } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import type { Log } from './store-log';

interface Known {
  readonly role: string;
  readonly term: number;
  readonly region: Region;
}

/**
 * Logs the elections, splits and membership changes of a store's regions. It is called for every message, so it must be
 * cheap.
 */
export class RegionLog implements StoreObserver {
  private readonly known = new Map<number, Known>();

  constructor(private readonly log: Log) {}

  changed(peer: ObservedPeer): void {
    const { role, term } = peer.inspect();
    const { regionId, region } = peer;
    const last = this.known.get(regionId);
    if (last !== undefined && last.role === role && last.term === term && last.region === region) return;
    this.known.set(regionId, { role, term, region });
    if (last?.role !== role || (role !== 'follower' && last.term !== term))
      this.roleChanged(regionId, role, last?.role, term);
    if (last !== undefined && last.region !== region) this.regionChanged(last.region, region);
  }

  removed({ regionId }: ObservedPeer): void {
    if (this.known.delete(regionId)) this.log.write('info', 'replica removed', { region: regionId });
  }

  acknowledged(): void {
    // This observer ignores acknowledgements.
  }

  private roleChanged(region: number, role: string, last: string | undefined, term: number): void {
    if (role === 'leader') this.log.write('info', 'became leader', { region, term });
    else if (last === 'leader') this.log.write('info', 'is no longer leader', { region, term });
    else if (role !== 'follower') this.log.write('info', 'started an election', { region, term });
  }

  private regionChanged(last: Region, region: Region): void {
    const stores = region.peers.map(({ storeId }) => storeId);
    if (!isInitialized(last) && isInitialized(region))
      this.log.write('info', 'replica received', { region: region.id, range: printRange(region), stores });
    else if (versionOf(last) !== versionOf(region))
      this.log.write('info', 'region was split', { region: region.id, range: printRange(region) });
    else if (confVerOf(last) !== confVerOf(region))
      this.log.write('info', 'replicas changed', { region: region.id, stores });
  }
}

/** Stores, and regions with their peers. */
export { Cluster, Peer, PeerRole, Region, RegionEpoch, Store, StoreList, StoreState } from './gen/metapb';

/** Stores, and regions with their peers. Their fields, with comments, are in `gen/metapb`. */
export { Cluster, Peer, PeerRole, Region, RegionEpoch, Store, StoreList, StoreState } from './gen/metapb';

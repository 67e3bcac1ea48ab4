import { PEER_STORAGE } from './lab2b/peer-storage';
import { CHANGE_PEER } from './lab3b/change-peer';
import { EPOCH } from './lab3b/epoch';
import { SPLIT } from './lab3b/split';
import { TRANSFER_LEADER } from './lab3b/transfer-leader';
import { BALANCE_REGION } from './lab3c/balance-region';
import { REGION_HEARTBEAT } from './lab3c/region-heartbeat';

/** The `Contracts` of each file of the solution. */
export const CONTRACTS: Readonly<Record<string, object>> = {
  // Lab 1.

  // Lab 2: Raft.

  // Lab 2: the store.
  'lab2b/peer-storage.ts': PEER_STORAGE,

  // Lab 3: regions.
  'lab3b/change-peer.ts': CHANGE_PEER,
  'lab3b/epoch.ts': EPOCH,
  'lab3b/split.ts': SPLIT,
  'lab3b/transfer-leader.ts': TRANSFER_LEADER,
  'lab3c/balance-region.ts': BALANCE_REGION,
  'lab3c/region-heartbeat.ts': REGION_HEARTBEAT,

  // Lab 4.
};

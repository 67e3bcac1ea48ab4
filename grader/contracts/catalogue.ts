import { PEER_STORAGE } from './lab2b/peer-storage';

/** The `Contracts` of each file of the solution. */
export const CONTRACTS: Readonly<Record<string, object>> = {
  // Lab 1.

  // Lab 2: Raft.

  // Lab 2: the store.
  'lab2b/peer-storage.ts': PEER_STORAGE,

  // Lab 3: regions.

  // Lab 4.
};

import { CHANGE_PEER } from './change-peer';
import { EPOCH } from './epoch';
import { SPLIT } from './split';
import { TRANSFER_LEADER } from './transfer-leader';

export const contracts: Readonly<Record<string, object>> = {
  'change-peer.ts': CHANGE_PEER,
  'epoch.ts': EPOCH,
  'split.ts': SPLIT,
  'transfer-leader.ts': TRANSFER_LEADER,
};

import { APPLY } from './apply';
import { HANDLE_READIES } from './handle-readies';
import { PEER_STORAGE } from './peer-storage';
import { PROPOSE } from './propose';

export const contracts: Readonly<Record<string, object>> = {
  'apply.ts': APPLY,
  'handle-readies.ts': HANDLE_READIES,
  'peer-storage.ts': PEER_STORAGE,
  'propose.ts': PROPOSE,
};

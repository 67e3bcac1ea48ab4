import { RAW_API } from './raw-api';
import { STANDALONE_STORAGE } from './standalone-storage';

export const contracts: Readonly<Record<string, object>> = {
  'raw-api.ts': RAW_API,
  'standalone-storage.ts': STANDALONE_STORAGE,
};

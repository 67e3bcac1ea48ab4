import { LEASE } from './lease';
import { READ_INDEX } from './read-index';

export const contracts: Readonly<Record<string, object>> = {
  'lease.ts': LEASE,
  'read-index.ts': READ_INDEX,
};

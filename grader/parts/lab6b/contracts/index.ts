import { BACKFILL_INDEX } from './backfill-index';
import { INDEX_JOBS } from './index-jobs';
import { INDEX_STATES, NODES_BEHIND } from './index-states';

export const contracts: Readonly<Record<string, object>> = {
  'backfill-index.ts': BACKFILL_INDEX,
  'index-jobs.ts': INDEX_JOBS,
  'index-states.ts': INDEX_STATES,
  'nodes-behind.ts': NODES_BEHIND,
};

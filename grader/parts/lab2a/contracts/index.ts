import { ELECTION } from './election';
import { LOG } from './log';
import { READY } from './ready';
import { REPLICATION } from './replication';

export const contracts: Readonly<Record<string, object>> = {
  'election.ts': ELECTION,
  'log.ts': LOG,
  'ready.ts': READY,
  'replication.ts': REPLICATION,
};

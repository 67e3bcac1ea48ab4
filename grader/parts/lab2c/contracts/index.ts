import { COMPACT_LOG } from './compact-log';
import { INSTALL_SNAPSHOT } from './install-snapshot';
import { RAFT_SNAPSHOT } from './raft-snapshot';

export const contracts: Readonly<Record<string, object>> = {
  'compact-log.ts': COMPACT_LOG,
  'install-snapshot.ts': INSTALL_SNAPSHOT,
  'raft-snapshot.ts': RAFT_SNAPSHOT,
};

import { RAW_API } from './lab1/raw-api';
import { STANDALONE_STORAGE } from './lab1/standalone-storage';
import { ELECTION } from './lab2a/election';
import { LOG } from './lab2a/log';
import { READY } from './lab2a/ready';
import { REPLICATION } from './lab2a/replication';
import { APPLY } from './lab2b/apply';
import { HANDLE_READIES } from './lab2b/handle-readies';
import { PEER_STORAGE } from './lab2b/peer-storage';
import { PROPOSE } from './lab2b/propose';
import { COMPACT_LOG } from './lab2c/compact-log';
import { INSTALL_SNAPSHOT } from './lab2c/install-snapshot';
import { RAFT_SNAPSHOT } from './lab2c/raft-snapshot';
import { LEADER_TRANSFER } from './lab3a/leader-transfer';
import { MEMBERSHIP } from './lab3a/membership';
import { CHANGE_PEER } from './lab3b/change-peer';
import { EPOCH } from './lab3b/epoch';
import { SPLIT } from './lab3b/split';
import { TRANSFER_LEADER } from './lab3b/transfer-leader';
import { BALANCE_REGION } from './lab3c/balance-region';
import { REGION_HEARTBEAT } from './lab3c/region-heartbeat';
import { MVCC } from './lab4a/mvcc';
import { COMMIT } from './lab4b/commit';
import { GET } from './lab4b/get';
import { PREWRITE } from './lab4b/prewrite';
import { BATCH_ROLLBACK } from './lab4c/batch-rollback';
import { CHECK_TXN_STATUS } from './lab4c/check-txn-status';
import { RESOLVE_LOCK } from './lab4c/resolve-lock';
import { SCAN } from './lab4c/scan';
import { SCANNER } from './lab4c/scanner';

/** The `Contracts` of each file of the solution. */
export const CONTRACTS: Readonly<Record<string, object>> = {
  'lab1/raw-api.ts': RAW_API,
  'lab1/standalone-storage.ts': STANDALONE_STORAGE,
  'lab2a/election.ts': ELECTION,
  'lab2a/log.ts': LOG,
  'lab2a/ready.ts': READY,
  'lab2a/replication.ts': REPLICATION,
  'lab2b/apply.ts': APPLY,
  'lab2b/handle-readies.ts': HANDLE_READIES,
  'lab2b/peer-storage.ts': PEER_STORAGE,
  'lab2b/propose.ts': PROPOSE,
  'lab2c/compact-log.ts': COMPACT_LOG,
  'lab2c/install-snapshot.ts': INSTALL_SNAPSHOT,
  'lab2c/raft-snapshot.ts': RAFT_SNAPSHOT,
  'lab3a/leader-transfer.ts': LEADER_TRANSFER,
  'lab3a/membership.ts': MEMBERSHIP,
  'lab3b/change-peer.ts': CHANGE_PEER,
  'lab3b/epoch.ts': EPOCH,
  'lab3b/split.ts': SPLIT,
  'lab3b/transfer-leader.ts': TRANSFER_LEADER,
  'lab3c/balance-region.ts': BALANCE_REGION,
  'lab3c/region-heartbeat.ts': REGION_HEARTBEAT,
  'lab4a/mvcc.ts': MVCC,
  'lab4b/commit.ts': COMMIT,
  'lab4b/get.ts': GET,
  'lab4b/prewrite.ts': PREWRITE,
  'lab4c/batch-rollback.ts': BATCH_ROLLBACK,
  'lab4c/check-txn-status.ts': CHECK_TXN_STATUS,
  'lab4c/resolve-lock.ts': RESOLVE_LOCK,
  'lab4c/scan.ts': SCAN,
  'lab4c/scanner.ts': SCANNER,
};

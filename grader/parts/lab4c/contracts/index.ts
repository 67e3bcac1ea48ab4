import { BATCH_ROLLBACK } from './batch-rollback';
import { CHECK_TXN_STATUS } from './check-txn-status';
import { RESOLVE_LOCK } from './resolve-lock';
import { SCAN } from './scan';
import { SCANNER } from './scanner';

export const contracts: Readonly<Record<string, object>> = {
  'batch-rollback.ts': BATCH_ROLLBACK,
  'check-txn-status.ts': CHECK_TXN_STATUS,
  'resolve-lock.ts': RESOLVE_LOCK,
  'scan.ts': SCAN,
  'scanner.ts': SCANNER,
};

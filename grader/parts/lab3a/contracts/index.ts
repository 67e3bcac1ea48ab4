import { LEADER_TRANSFER } from './leader-transfer';
import { MEMBERSHIP } from './membership';

export const contracts: Readonly<Record<string, object>> = {
  'leader-transfer.ts': LEADER_TRANSFER,
  'membership.ts': MEMBERSHIP,
};

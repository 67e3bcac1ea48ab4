import { BALANCE_REGION } from './balance-region';
import { REGION_HEARTBEAT } from './region-heartbeat';

export const contracts: Readonly<Record<string, object>> = {
  'balance-region.ts': BALANCE_REGION,
  'region-heartbeat.ts': REGION_HEARTBEAT,
};

import { MVCC } from './mvcc';

export const contracts: Readonly<Record<string, object>> = {
  'mvcc.ts': MVCC,
};

import { ANSWERING } from './answering';
import { ASKING } from './asking';

export const contracts: Readonly<Record<string, object>> = {
  'pre-vote.ts': { ...ASKING, ...ANSWERING },
};

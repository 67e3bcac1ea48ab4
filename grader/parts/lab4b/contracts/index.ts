import { COMMIT } from './commit';
import { GET } from './get';
import { PREWRITE } from './prewrite';

export const contracts: Readonly<Record<string, object>> = {
  'commit.ts': COMMIT,
  'get.ts': GET,
  'prewrite.ts': PREWRITE,
};

import { CONFIGURATION } from './configuration';
import { JOINT_CONSENSUS } from './joint-consensus';

export const contracts: Readonly<Record<string, object>> = {
  'configuration.ts': CONFIGURATION,
  'joint-consensus.ts': JOINT_CONSENSUS,
};

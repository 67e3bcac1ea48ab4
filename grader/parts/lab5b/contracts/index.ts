import type { CheckedFunctions } from '#grader/catalogue/part-exports';

export const checkedFunctions: CheckedFunctions = {
  byProperty: {
    'confirmed reads': [['continueReads', 'countResponse', 'handleHeartbeatWithContext', 'takeReadable']],
    'answers to reads': [['continueReads', 'takeReadable', 'handleHeartbeatWithContext', 'tickWithReads']],
    'rounds of reads': [['continueReads', 'countResponse', 'handleReadIndex', 'tickWithReads']],
    'reads of a new leader': [['continueReads', 'readIndex', 'handleReadIndex', 'dropReads']],
    'reads of a replaced leader': [['dropReads', 'continueReads', 'countResponse']],
    'reads of followers': [['readIndex', 'handleReadIndex', 'handleReadIndexResponse', 'takeReadable']],
    leases: [['continueReads', 'hasLease', 'extendLease', 'leaseMs']],
    promises: [['ignoresForPromise', 'promise', 'handleHeartbeatWithContext', 'dropReads']],
    'leases and transfers': [['giveUpLease', 'hasLease', 'dropReads', 'ignoresForPromise']],
  },
};

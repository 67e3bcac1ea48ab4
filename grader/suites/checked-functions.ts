/**
 * The functions of the solution that the scripted tests of labs 5 and 6 check. These labs have no contracts, so a
 * failure names its functions from this table. See `grader/diagnosis/contracts/rejected-functions.ts`.
 */
import type { Property } from '#harness/verdict/property';

/**
 * Functions whose work a check sees only together, such as an encoder and its decoder. If only one of them has run, it
 * is marked. So a group must include each function that can make the check fail and still pass the earlier tests,
 * unless a function of the group calls it.
 */
export type FunctionGroup = readonly string[];

/** Of several groups, a check is about the one whose first function has run last. */
type Groups = readonly FunctionGroup[];

const ROW_CHANGES = [['insertRow'], ['updateRow'], ['deleteRow']];
const JOINT_DECISIONS = [['maybeCommitJoint', 'countVotesJoint', 'mayCampaignJoint', 'applyConfChangeV2']];

const BY_TEST: Readonly<Record<string, Groups>> = {
  'lab5c/majorities': [['hasMajority'], ['isVoter'], ['membersOf']],
  'lab5c/change-configurations': [['changeConfiguration']],
  'lab6b/order-of-states': [['stateAfter'], ['stateBefore']],
  'lab6b/job-steps': [['runIndexJob']],
};

const BY_PROPERTY: Readonly<Partial<Record<Property, Groups>>> = {
  // lab5a. Each message passes `ignoresCampaign`, and then `checkTermWithPreVote`.
  'answers to pre-votes': [['handlePreVote', 'checkTermWithPreVote', 'ignoresCampaign']],
  'asking before an election': [
    ['tickPreVote'],
    ['ignoresCampaign', 'checkTermWithPreVote', 'handlePreVoteResponse', 'startPreVote'],
  ],
  'rounds of pre-votes': [['handlePreVoteResponse', 'startPreVote', 'checkTermWithPreVote', 'handlePreVote']],
  'ignored vote requests': [['ignoresCampaign'], ['checkTermWithPreVote', 'ignoresCampaign']],
  'lower terms': [['checkTermWithPreVote', 'ignoresCampaign', 'handlePreVote', 'handlePreVoteResponse']],
  'transfers with PreVote': [['campaignForTransfer', 'ignoresCampaign', 'startPreVote', 'handlePreVoteResponse']],

  // lab5b
  'confirmed reads': [['continueReads', 'countResponse', 'handleHeartbeatWithContext', 'takeReadable']],
  'answers to reads': [['continueReads', 'takeReadable', 'handleHeartbeatWithContext', 'tickWithReads']],
  'rounds of reads': [['continueReads', 'countResponse', 'handleReadIndex', 'tickWithReads']],
  'reads of a new leader': [['continueReads', 'readIndex', 'handleReadIndex', 'dropReads']],
  'reads of a replaced leader': [['dropReads', 'continueReads', 'countResponse']],
  'reads of followers': [['readIndex', 'handleReadIndex', 'handleReadIndexResponse', 'takeReadable']],
  leases: [['continueReads', 'hasLease', 'extendLease', 'leaseMs']],
  promises: [['ignoresForPromise', 'promise', 'handleHeartbeatWithContext', 'dropReads']],
  'leases and transfers': [['giveUpLease', 'hasLease', 'dropReads', 'ignoresForPromise']],

  // lab5c
  'joint changes': [['proposeConfChangeV2', 'applyConfChangeV2', 'maybeLeaveJoint', 'mayCampaignJoint']],
  'joint majorities': JOINT_DECISIONS,
  learners: JOINT_DECISIONS,
  'leaders that leave': JOINT_DECISIONS,
  'lost leaders': [['mayCampaignJoint', 'maybeLeaveJoint', 'countVotesJoint', 'applyConfChangeV2']],
  'restored configurations': [['restoreConfState', 'saveConfState', 'applyConfChangeV2']],

  // lab6a
  'order of keys': [['encodeKeyValue'], ['encodeColumns']],
  'values in keys': [['decodeKeyValue', 'encodeKeyValue']],
  'stored rows': [['decodeRow', 'encodeRow']],
  'index entries': [['entryOf', 'isUniqueEntry']],
  'unique keys': ROW_CHANGES,
  'rows and entries': ROW_CHANGES,
  'refused changes': ROW_CHANGES,
};

/** A test of these parts runs few functions, so one group has all that the given code calls. */
const BY_PART: Readonly<Record<string, Groups>> = {
  lab6b: [['runIndexJob', 'backfillIndex', 'adoptJob', 'entryChange', 'nodesBehind']],
  lab6c: [['RegionFeed.next', 'ChangeMerger.add', 'ChangeMerger.take', 'ChangeMerger.resolvedIn', 'copyChanges']],
};

/** Empty if the violation says nothing about the function. */
export function checkedFunctions(test: { readonly id: string; readonly part: string }, property: string): Groups {
  return BY_TEST[test.id] ?? BY_PART[test.part] ?? BY_PROPERTY[property as Property] ?? [];
}

import type { CheckedFunctions } from '#grader/catalogue/part-exports';

const JOINT_DECISIONS = [['maybeCommitJoint', 'countVotesJoint', 'mayCampaignJoint', 'applyConfChangeV2']];

export const checkedFunctions: CheckedFunctions = {
  byTest: {
    'lab5c/majorities': [['hasMajority'], ['isVoter'], ['membersOf']],
    'lab5c/change-configurations': [['changeConfiguration']],
  },
  byProperty: {
    'joint changes': [['proposeConfChangeV2', 'applyConfChangeV2', 'maybeLeaveJoint', 'mayCampaignJoint']],
    'joint majorities': JOINT_DECISIONS,
    learners: JOINT_DECISIONS,
    'leaders that leave': JOINT_DECISIONS,
    'lost leaders': [['mayCampaignJoint', 'maybeLeaveJoint', 'countVotesJoint', 'applyConfChangeV2']],
    'restored configurations': [['restoreConfState', 'saveConfState', 'applyConfChangeV2']],
  },
};

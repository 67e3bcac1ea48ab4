import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import type { FreeRun } from '#grader/catalogue/free-run-size';
import { runRaftNodes } from '#grader/parts/scenarios/free-run/raft-nodes';
import { withRaftPadding } from '#grader/parts/scenarios/raft/long-queue';

import { answering } from './answering';
import { asking } from './asking';
import { counting } from './counting';
import { explored } from './exploration';
import { ignoring, ignoringEnds } from './ignoring';
import { mixedGroups } from './mixed-groups';
import { otherTerms } from './other-terms';
import { PRE_VOTE_CONFIG } from './pre-vote-group';
import { returning } from './returning';
import { simulatedReturn } from './simulated-return';
import { simulatedPreVote } from './simulation';
import { transferring } from './transferring';

const PADDED = withRaftPadding([
  answering,
  asking,
  counting,
  ignoring,
  ignoringEnds,
  returning,
  transferring,
  otherTerms,
  mixedGroups,
  simulatedReturn,
  explored,
  simulatedPreVote,
]);

export const tests: readonly GradedTest[] = checkDetailsOnlyIn({ 'safe durations': [ignoringEnds] }, PADDED);

export const freeRun: FreeRun = (context, size) => runRaftNodes(context, size, PRE_VOTE_CONFIG);

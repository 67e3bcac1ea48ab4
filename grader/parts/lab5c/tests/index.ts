import type { GradedTest } from '#grader/catalogue/graded-test';
import type { FreeRun } from '#grader/catalogue/free-run-size';
import { runRaftNodes } from '#grader/parts/scenarios/free-run/raft-nodes';
import { withRaftPadding } from '#grader/parts/scenarios/raft/long-queue';

import { changingConfigurations } from './changing-configurations';
import { commonMajorities } from './common-majorities';
import { enteringAndLeaving } from './entering-and-leaving';
import { explored } from './exploration';
import { jointDecisions } from './joint-decisions';
import { JOINT_CONFIG } from './joint-group';
import { learners } from './learners';
import { leavingLeaders } from './leaving-leaders';
import { lostLeaders } from './lost-leaders';
import { majorities } from './majorities';
import { replacing } from './replacing';
import { restoring } from './restoring';
import { simulatedJoint } from './simulation';

export const tests: readonly GradedTest[] = withRaftPadding([
  // Pure functions.
  majorities,
  changingConfigurations,
  commonMajorities,
  // Scripted groups.
  enteringAndLeaving,
  jointDecisions,
  learners,
  leavingLeaders,
  lostLeaders,
  replacing,
  restoring,
  // Exhaustive exploration, and simulation with all faults.
  explored,
  simulatedJoint,
]);

export const freeRun: FreeRun = (context, size) => runRaftNodes(context, size, JOINT_CONFIG);

import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';

import { notCommitted, otherEntries, waitsAfterRestart } from './campaign-after-applying';
import { newPeerForgetsLeader } from './removed-members';

/**
 * This early check elects no leader and applies no change, so it needs only the three functions that guard elections.
 * Its cases come from `campaign-after-applying` and `removed-member-campaigns`, which have the points for this work.
 */
export const guardElections = gradedTest('lab3a', 'guard-elections', {
  title:
    'A node campaigns only if it is a member and has applied all committed changes. While it has a leader, it ' +
    'ignores vote requests from non-members',
  points: 0,
  seeds: 1,
  references: thesis('sections 4.1 and 4.2.3'),
  docsAnchor: 'elections-after-a-change',
  cases: () => [
    testCase('A committed change that is not applied prevents an election', waitsForChange),
    testCase('Unapplied entries that are not changes do not prevent an election', otherEntries),
    testCase('A change that is not known to be committed does not prevent an election', notCommitted),
    testCase('A new peer forgets a silent leader at its election timeout, and then votes', newPeerForgetsLeader),
  ],
});

async function waitsForChange(context: ScenarioContext): Promise<void> {
  await waitsAfterRestart(context, 2);
}

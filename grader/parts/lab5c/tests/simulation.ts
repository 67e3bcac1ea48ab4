import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import {
  MEMBERSHIP_COVERAGE,
  MEMBERSHIP_FAULTS,
  type MembershipRequest,
  NODES,
  requestWith,
  simulateMembership,
} from '#grader/parts/scenarios/raft/simulated-membership';
import { NETWORK } from '#grader/parts/scenarios/raft/simulation-run';
import { paper } from '#grader/parts/scenarios/references';
import type { NodeChange } from '#harness/checkers/raft/node-view';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { RaftConfig } from '#kit/raft/config';
import { describeConfChangeV2 } from '#kit/raft/message';
import { ConfChangeTransition } from '#kit/wire/raft';

import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { JOINT_CONFIG } from './joint-group';

const SIZE = purpose('joint: number of changes');
const KIND = purpose('joint: kind of a change');
const NODE = purpose('joint: node of a change');
const TRANSITION = purpose('joint: transition');

const TRANSITIONS = [
  ConfChangeTransition.Auto,
  ConfChangeTransition.Auto,
  ConfChangeTransition.Implicit,
  ConfChangeTransition.Explicit,
];

export const simulatedJoint = gradedTest('lab5c', 'simulated-joint-changes', {
  title:
    'Random changes of several members, under faults and crashes, keep all properties of Raft; ' +
    'then the members elect a leader',
  points: 12,
  ...withFurtherFaults(80, 30, RAFT_TACTICS),
  faults: MEMBERSHIP_FAULTS,
  coveragePoints: [
    ...MEMBERSHIP_COVERAGE,
    'a leader of a joint configuration was deposed',
    'a leader in a joint configuration was elected',
  ],
  references: paper('figure 3 and section 6'),
  docsAnchor: 'simulation',
  network: NETWORK,
  async run(context) {
    await simulateJoint(context);
  },
});

/** @param more additional configuration for each node */
export async function simulateJoint(context: ScenarioContext, more: Partial<RaftConfig> = {}): Promise<void> {
  await simulateMembership(context, {
    configOf: () => ({ ...JOINT_CONFIG, ...more }),
    requestOf: jointRequest,
    invariants: [new JointCoverage((point) => context.cover(point))],
  });
}

/**
 * Draws a request. One in six membership changes leaves a joint configuration; the others change one to three nodes.
 */
function jointRequest(context: ScenarioContext, i: number): MembershipRequest {
  const { choices } = context.simulation;
  return requestWith(context, i, (kind, node) => {
    const size = 1 + choices.choose(SIZE, 0, i, 3);
    const nodes = Array.from({ length: size }, (_, k) => (k === 0 ? node : 1 + choices.choose(NODE, k, i, NODES)));
    const changes = nodes.map((id, k) => [add, add, remove, learn][choices.choose(KIND, k, i, 4)]!(id));
    const change =
      kind === 0 ? LEAVE : changeOf(changes, TRANSITIONS[choices.choose(TRANSITION, 0, i, TRANSITIONS.length)]);
    return { text: describeConfChangeV2(change), method: 'proposeConfChangeV2', request: change as never };
  });
}

class JointCoverage implements RaftInvariant {
  constructor(private readonly cover: (point: string) => void) {}

  check({ before, after }: NodeChange): void {
    if (before?.groups === undefined || before.groups.length < 2) return;
    if (before.role === 'leader' && after.role !== 'leader')
      this.cover('a leader of a joint configuration was deposed');
    if (before.role === 'candidate' && after.role === 'leader')
      this.cover('a leader in a joint configuration was elected');
  }
}

/**
 * A real leader is seldom idle: some of its entries wait to be committed or applied, and some followers are down. No
 * rule for a change or a transfer depends on that, so the tests try their rules in each such situation.
 */
import { foundersStorage, logStart } from '#grader/parts/scenarios/raft/changes';
import type { ScenarioContext } from '#harness/scenario/context';

import { MemberNode } from './member-node';

/** Node 1 leads five members. Nodes 2 and 3 keep up with it, and nodes 4 and 5 are down. */
export interface Situation {
  /** Whether nodes 4 and 5 have ever answered this leader. If not, it still probes them. */
  readonly haveAnswered: boolean;
  readonly needSnapshot: boolean;
  /** The commit index minus the applied index. */
  readonly unapplied: number;
  /** The last index minus the commit index. */
  readonly uncommitted: number;
}

export const SITUATIONS: readonly Situation[] = [false, true].flatMap((haveAnswered) =>
  [false, true].flatMap((needSnapshot) =>
    [0, 2].flatMap((unapplied) =>
      [0, 2].map((uncommitted) => ({ haveAnswered, needSnapshot, unapplied, uncommitted })),
    ),
  ),
);

/** The window is small, so that a few entries fill it. From then on, the `next` of a silent follower stays behind. */
const WINDOW = 5;

export async function busyLeader(context: ScenarioContext, situation: Situation): Promise<MemberNode> {
  const storage = foundersStorage([1, 2, 3, 4, 5], logStart(context));
  const node = await MemberNode.start(context, { storage, config: { maxInflightAppends: WINDOW } });
  node.win();
  replicate(node, situation.haveAnswered ? [2, 3, 4, 5] : [2, 3]);
  for (const entries of situation.needSnapshot ? [WINDOW, 1] : [1]) {
    for (let i = 0; i < entries; i++) node.propose('missed');
    replicate(node, [2, 3]);
  }
  if (situation.needSnapshot) node.node.compact(node.status.applied);
  addBacklog(node, situation);
  return node;
}

/** The followers acknowledge the whole log, and the leader applies it. */
export function replicate(node: MemberNode, followers: readonly number[]): void {
  node.settle();
  for (const id of followers) node.acknowledge(id, node.status.lastIndex);
  node.settle();
}

/** Gives a leader that has applied its whole log the unapplied and uncommitted entries of the situation. */
export function addBacklog(node: MemberNode, { unapplied, uncommitted }: Situation): void {
  for (let i = 0; i < unapplied + uncommitted; i++) node.propose('x');
  node.settle();
  if (unapplied > 0) for (const id of [2, 3]) node.acknowledge(id, node.status.applied + unapplied);
}

export function describeSituation({ status }: MemberNode, { needSnapshot }: Situation): string {
  return (
    `Node 1 has applied entry ${status.applied}, committed ${status.commit} and appended ${status.lastIndex}. ` +
    `Nodes 4 and 5 are down${needSnapshot ? ', and lack compacted entries' : ''}`
  );
}

/**
 * A rule about messages holds in every role, whether or not the node knows a leader and has voted. So a test tries the
 * rule in each of these situations.
 */
import type { Role } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';

import { ELECTION_TICKS } from './scripted-group';
import type { ScriptedNode } from './scripted-node';

/** In a group of five, one more vote or rejection decides no election. */
export const FIVE_MEMBERS: readonly number[] = [1, 2, 3, 4, 5];

/** What node 1 knows about its term. 0 means nobody. */
export interface NodeSituation {
  /** Replay files contain this text, so it never changes. */
  readonly who: string;
  readonly role: Role;
  readonly vote: number;
  readonly leader: number;
  /** Whether node 1 has won this term. Then no other node sends a leader's messages in it. */
  readonly hasWon?: boolean;
}

export const NODE_SITUATIONS: readonly NodeSituation[] = [
  { who: 'a follower without a leader', role: 'follower', vote: 0, leader: 0 },
  { who: 'a voter without a leader', role: 'follower', vote: 2, leader: 0 },
  { who: 'a follower that has not voted', role: 'follower', vote: 0, leader: 2 },
  { who: 'a follower that has voted for its leader', role: 'follower', vote: 2, leader: 2 },
  { who: 'a candidate', role: 'candidate', vote: 1, leader: 0 },
  { who: 'a follower that was a candidate', role: 'follower', vote: 1, leader: 2 },
  { who: 'a leader', role: 'leader', vote: 1, leader: 1, hasWon: true },
  { who: 'a follower that was the leader', role: 'follower', vote: 1, leader: 0, hasWon: true },
];

/**
 * Brings node 1 into a situation, at least two terms after its current one. Its election timer then shows two ticks, so
 * that a restart is visible. The node needs `checkQuorum`, and has no queued messages afterwards.
 */
export function enter(node: ScriptedNode, { who, role, vote, leader, hasWon }: NodeSituation): void {
  node.step(MessageType.MsgHeartbeatResponse, 2, { term: node.status.term + 2 });
  if (vote === 2) node.answer(MessageType.MsgRequestVote, 2, node.node.lastEntry());
  if (hasWon) node.win();
  else if (vote === 1) node.becomeCandidate();
  if (hasWon && role === 'follower') node.tick(ELECTION_TICKS);
  if (leader === 2) node.answer(MessageType.MsgHeartbeat, 2);
  // A later term alone need not restart the timer.
  if (vote === 0 && leader === 0) node.node.forgetLeader();
  node.tick(2);
  node.node.takeMessages();
  node.expectStatus({ role, vote, leader }, `The test tried to make node 1 ${who}`);
}

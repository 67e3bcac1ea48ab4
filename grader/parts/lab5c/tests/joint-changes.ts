import { EMPTY_BYTES } from '#kit/bytes';
import { type ConfChangeSingle, ConfChangeTransition, ConfChangeType, type ConfChangeV2 } from '#kit/wire/raft';

export function add(nodeId: number): ConfChangeSingle {
  return { changeType: ConfChangeType.AddNode, nodeId };
}

export function remove(nodeId: number): ConfChangeSingle {
  return { changeType: ConfChangeType.RemoveNode, nodeId };
}

export function learn(nodeId: number): ConfChangeSingle {
  return { changeType: ConfChangeType.AddLearnerNode, nodeId };
}

export function changeOf(changes: readonly ConfChangeSingle[], transition = ConfChangeTransition.Auto): ConfChangeV2 {
  return { transition, changes: [...changes], context: EMPTY_BYTES };
}

/** The empty change, which leaves a joint configuration. */
export const LEAVE = changeOf([]);

import { type ConfChangeSingle, ConfChangeTransition, ConfChangeType, type ConfChangeV2 } from '#kit/wire/raft';

const KINDS: Readonly<Record<string, ConfChangeType>> = {
  v: ConfChangeType.AddNode,
  r: ConfChangeType.RemoveNode,
  l: ConfChangeType.AddLearnerNode,
};

const TRANSITIONS: Readonly<Record<string, ConfChangeTransition>> = {
  auto: ConfChangeTransition.Auto,
  implicit: ConfChangeTransition.Implicit,
  explicit: ConfChangeTransition.Explicit,
};

/**
 * Parses a membership change. `auto:v4r3l5` makes node 4 a voter, removes node 3, and makes node 5 a learner. `auto:`
 * alone leaves a joint configuration.
 */
export function parseChange(text: string): ConfChangeV2 {
  const [transition, singles] = text.split(':') as [string, string];
  const changes = [...singles.matchAll(/([vrl])(\d)/g)].map(([, kind, id]) => ({
    changeType: KINDS[kind!]!,
    nodeId: Number(id),
  }));
  return { transition: TRANSITIONS[transition]!, changes, context: new Uint8Array(0) };
}

export function describeChange({ transition, changes }: ConfChangeV2): string {
  const single = ({ changeType, nodeId }: ConfChangeSingle): string => `${nameOf(KINDS, changeType)}${nodeId}`;
  return `${nameOf(TRANSITIONS, transition)}:${changes.map(single).join('')}`;
}

function nameOf<Value>(names: Readonly<Record<string, Value>>, value: Value): string {
  return Object.keys(names).find((name) => names[name] === value)!;
}

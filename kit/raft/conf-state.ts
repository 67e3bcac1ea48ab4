import type { ConfStateV2 } from '#kit/wire/raft';

/** A configuration in which all `voters` vote, and nobody else receives the log. */
export function newConfState(voters: readonly number[]): ConfStateV2 {
  return { voters: ascending(voters), learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/**
 * The ids as a new array, in ascending order. The lists of a configuration must be sorted, because they are compared.
 */
export function ascending(ids: Iterable<number>): number[] {
  return [...ids].sort((left, right) => left - right);
}

/**
 * `voters 1 2 4 and 1 2 3, learners 5, learners next 3, auto-leave`: the voters of the new configuration come first.
 */
export function describeConfState({ voters, learners, votersOutgoing, learnersNext, autoLeave }: ConfStateV2): string {
  const parts = [
    `voters ${voters.join(' ') || 'none'}${votersOutgoing.length > 0 ? ` and ${votersOutgoing.join(' ')}` : ''}`,
    ...(learners.length > 0 ? [`learners ${learners.join(' ')}`] : []),
    ...(learnersNext.length > 0 ? [`learners next ${learnersNext.join(' ')}`] : []),
    ...(autoLeave ? ['auto-leave'] : []),
  ];
  return parts.join(', ');
}

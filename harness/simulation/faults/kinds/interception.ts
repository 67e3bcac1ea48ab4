import { type Address, actorName } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import type { FaultDescription } from '#harness/simulation/faults/fault-definition';
import { quantity } from '#kit/quantity';

/** All messages of one type that an interceptor of a test has dropped, delayed or replaced. The window spans them. */
export interface Interception extends Window {
  readonly kind: 'interception';
  readonly action: 'drops' | 'delays' | 'replaces';
  readonly type: string;
  readonly count: number;
  readonly senders: readonly Address[];
  readonly receivers: readonly Address[];
}

export const interception: FaultDescription<Interception> = {
  kind: 'interception',
  time: ({ fromMs, toMs }) => ({ fromMs, toMs }),
  addresses: ({ senders }) => senders,
  describe: ({ action, type, count, senders, receivers }) =>
    `the test ${action} ${quantity(count, `${type} message`)} from ${nameAll(senders)} to ${nameAll(receivers)}`,
};

function nameAll(nodes: readonly Address[]): string {
  return nodes.length > 2 ? `${nodes.length} nodes` : nodes.map(actorName).join(' and ');
}

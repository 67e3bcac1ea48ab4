import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import type { Address } from '#harness/simulation/address';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { Operation } from '#kit/design/replicated-store';

import { RETRY_MS } from './late-messages';
import { inTime, startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

export type Server = SimulatedNode<unknown>;

/** A server that starts this much earlier than the others usually takes over, if the design has a leader. */
export const HEAD_START_MS = 2_000;

/** Starts three servers, for a script that also uses the moves of tactics. */
export function startScript(context: ScenarioContext): DesignGroup {
  const group = startGroup(context);
  // This only tells the faults which servers exist.
  context.scriptFaults(group.servers, []);
  return group;
}

/** One round of a script for three servers: its faults, and its operations that may wait for the end of the faults. */
export class ScriptRound {
  private readonly ends: (() => void)[] = [];
  private readonly lastCalls = new Map<DesignClient, Promise<unknown>>();

  constructor(private readonly group: DesignGroup) {}

  /** Puts `old` into `key`. Returns the server that does most of the work, and then those that follow it by id. */
  async begin(client: DesignClient, key: string): Promise<[Server, Server, Server]> {
    const { context, servers } = this.group;
    await inTime(this.group, client, { kind: 'put', key, value: 'old;' });
    await context.simulation.sleep(RETRY_MS);
    await inTime(this.group, client, { kind: 'put', key, value: 'old;' });
    const busiest = context.tactics.busiest(servers.map(({ id }) => id));
    const first = servers.findIndex(({ id }) => id === busiest);
    return [...servers.slice(first), ...servers.slice(0, first)] as [Server, Server, Server];
  }

  /** Executes an operation after the earlier ones of this client, without a limit of time. */
  call(client: DesignClient, operation: Operation): Promise<unknown> {
    const result = (this.lastCalls.get(client) ?? Promise.resolve()).then(() => client.execute(operation));
    result.catch((error: unknown) => this.group.context.simulation.failWith(error));
    this.lastCalls.set(client, result);
    return result;
  }

  /** Waits for `work`, but does not demand it. */
  async atMost(milliseconds: number, work: Promise<unknown>): Promise<void> {
    await Promise.race([work, this.group.context.simulation.sleep(milliseconds)]);
  }

  /** Lets a fault last until the round ends. */
  onFinish(end: () => void): void {
    this.ends.push(end);
  }

  /** Separates a node from some servers, until the round ends. */
  separate({ id }: { readonly id: Address }, servers: readonly Server[]): void {
    const from = servers.map((server) => server.id);
    this.onFinish(this.group.context.startFault({ kind: 'partition', side: [id], from }));
  }

  /** Ends all faults, waits for all operations, reads the keys, and checks the history. */
  async finish(reader: DesignClient, keys: readonly string[]): Promise<void> {
    const { group } = this;
    for (const end of this.ends) end();
    group.start();
    await group.context.within(PROGRESS_MS, 'the last operations', Promise.all(this.lastCalls.values()));
    for (const key of keys) await inTime(group, reader, { kind: 'get', key });
    group.checkHistory();
  }
}

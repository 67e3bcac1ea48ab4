import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import type { Address } from '#harness/simulation/address';
import type { Observation } from '#harness/simulation/faults/tactics/player';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { Operation } from '#kit/design/replicated-store';

import { RETRY_MS } from './late-messages';
import { inTime, startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

export type Server = SimulatedNode<unknown>;

/** A server that starts this much earlier than the others usually takes over, if the design has a leader. */
export const HEAD_START_MS = 2_000;
/** A message takes at most 10 ms. */
export const IN_FLIGHT_MS = 11;

/** Starts the servers, for a script that also uses the moves of tactics. */
export function startScript(context: ScenarioContext, serverCount = 3): DesignGroup {
  const group = startGroup(context, serverCount);
  // This only tells the faults which servers exist.
  context.scriptFaults(group.servers, []);
  return group;
}

/** One round of a script: its faults, and its operations that may wait for the end of the faults. */
export class ScriptRound {
  private readonly ends: (() => void)[] = [];
  private borders: (() => void)[] = [];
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

  /** Waits for `result`. What a server tells the other servers along with its answer to this client is lost. */
  async hideEnd(client: DesignClient, result: Promise<unknown>): Promise<void> {
    const { context, servers } = this.group;
    const done = result.then(() => undefined);
    const isAnswer = ({ kind, other }: Observation): boolean => kind === 'send' && other === client.node.id;
    for (let sent; (sent = await Promise.race([done, context.tactics.next(isAnswer)]));) {
      const { actor: from } = sent;
      const cuts = servers.map(({ id: to }) => context.startFault({ kind: 'cut', from, to }));
      await context.simulation.sleep(IN_FLIGHT_MS);
      for (const end of cuts) end();
    }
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

  /** From now on, only these servers reach each other. The messages in flight on other links are lost. */
  connect(members: readonly Server[]): void {
    const { context, servers } = this.group;
    const old = this.borders;
    this.borders = servers
      .filter((server) => !members.includes(server))
      .map(({ id }) => {
        const from = servers.map((server) => server.id).filter((other) => other !== id);
        return context.startFault({ kind: 'partition', side: [id], from });
      });
    void context.simulation.sleep(IN_FLIGHT_MS).then(() => old.forEach((end) => end()));
  }

  /** Ends all faults, waits for all operations, reads the keys, and checks the history. */
  async finish(reader: DesignClient, keys: readonly string[]): Promise<void> {
    const { group } = this;
    for (const end of [...this.ends, ...this.borders]) end();
    group.start();
    await group.context.within(PROGRESS_MS, 'the last operations', Promise.all(this.lastCalls.values()));
    for (const key of keys) await inTime(group, reader, { kind: 'get', key });
    group.checkHistory();
  }
}

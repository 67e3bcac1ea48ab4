import { check } from '#harness/scenario/check';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import { printObject } from '#harness/scenario/print-object';
import type { Address } from '#harness/simulation/address';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { ClientOperation } from '#harness/verdict/verdict';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { Operation, Result } from '#kit/design/replicated-store';

import { type Costs, DesignNode } from './design-node';
import { type Output, callFacts, describeCall, describeResult, resultFacts, storeModel } from './model';

export interface DesignClient {
  readonly id: number;
  readonly node: SimulatedNode<unknown>;
  /** Returns `undefined` if a shrunk run leaves the operation out. */
  execute(operation: Operation): Promise<Result | undefined>;
  /** The server from which the client has heard last. */
  server(): Address | undefined;
  lastOperation(): ClientOperation;
}

/** The servers and clients of a solution of lab7b. */
export class DesignGroup {
  readonly servers: readonly SimulatedNode<unknown>[];
  readonly costs: Costs = { messages: 0, syncs: 0 };
  private readonly history: History<Operation, Output>;
  private readonly running = new Map<Address, DesignNode>();

  constructor(
    readonly context: ScenarioContext,
    serverCount: number,
  ) {
    this.history = new History(context, storeModel);
    context.describe = () => this.history.print();
    this.servers = Array.from({ length: serverCount }, () =>
      context.store(async (interfaces, code) => {
        const host = this.host(interfaces);
        const { startServer } = code.load('#labs/lab7b/server');
        await interfaces.engine.open();
        await startServer(host.node(), host.engine());
        context.tactics.observe({ kind: 'ready', actor: interfaces.address });
        return {};
      }),
    );
    if (context.simulation.trace.keepsEvents)
      context.simulation.invariant(() => this.running.forEach((node) => node.description.note()));
  }

  /** Starts the servers that are down. */
  start(): void {
    for (const server of this.servers) server.restart();
  }

  /** Creates a client with modules of its own. It starts with its first operation. */
  client(): DesignClient {
    const { context } = this;
    const client = context.client();
    const node = context.clientNode(client, (interfaces, code) => {
      const { startClient } = code.load('#labs/lab7b/client');
      return Promise.resolve({ execute: startClient(this.host(interfaces).node()) });
    });
    const lastServer = (): Address | undefined => this.running.get(node.id)?.lastHeard?.from;
    const execute = async (operation: Operation): Promise<Result | undefined> => {
      let result: Result | undefined;
      const run = async (): Promise<{ kind: 'answered'; response: Result }> => {
        const isUpdate = operation.kind !== 'get';
        if (!node.isUp) await node.start();
        context.tactics.observe({ kind: 'call', actor: node.id, isUpdate });
        result = checkedResult(operation, await node.service!.execute({ ...operation }));
        const server = lastServer();
        if (server !== undefined) context.tactics.observe({ kind: 'answer', actor: server, other: node.id, isUpdate });
        return { kind: 'answered', response: result };
      };
      const told = {
        request: () => callFacts(operation),
        result: () => describeResult(operation, result!),
        answer: () => resultFacts(result!),
      };
      const call = () => client.operation(describeCall(operation), run, undefined, told);
      await this.history.record(client.id, operation, call, (response) => ({ result: response }));
      return result;
    };
    return { id: client.id, node, execute, server: lastServer, lastOperation: () => client.lastOperation() };
  }

  /** Call it only when no update is in flight. */
  checkHistory(): void {
    checkLinearizable(storeModel, this.history);
  }

  private host(interfaces: NodeInterfaces): DesignNode {
    const ids = this.servers.map(({ id }) => id);
    const node = new DesignNode(this.context, interfaces, ids, this.costs);
    this.running.set(interfaces.address, node);
    return node;
  }
}

/** The bytes of all keys and values on a server's disk. */
export function diskBytes({ disk }: SimulatedNode<unknown>): number {
  let bytes = 0;
  for (const family of COLUMN_FAMILIES) {
    const cursor = disk.tree.cursor(family);
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      bytes += entry.key.length + entry.value.length;
  }
  return bytes;
}

function checkedResult(operation: Operation, result: unknown): Result {
  const [fits, expected] =
    operation.kind === 'get'
      ? [result === null || typeof result === 'string', 'a string or null']
      : operation.kind === 'cas'
        ? [typeof result === 'boolean', 'true or false']
        : [result === null, 'null'];
  check(fits, 'answers', () => `${describeCall(operation)}: expected ${expected}, found ${printObject(result)}.`);
  return result as Result;
}

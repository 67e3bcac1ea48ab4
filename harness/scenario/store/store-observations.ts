import { STORE_METHODS } from '#cluster/services/store-methods';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Address } from '#harness/simulation/address';
import type { TacticPlayer } from '#harness/simulation/faults/tactics/player';
import type { NodeCall } from '#harness/simulation/node-call';
import type { CallListener, NodeInterfaces } from '#harness/simulation/simulated-node';
import type { Engine } from '#kit/engine';
import type { Context } from '#kit/wire/kvrpc';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

const UPDATES: ReadonlySet<string> = new Set(['rawPut', 'rawDelete', 'kvPrewrite', 'kvCommit']);

/** Without faults, hardly any request takes this many virtual microseconds. */
const OLD_REQUEST_AGE = 50_000;

/** Reports to the tactics what one store does. */
export class StoreObservations implements CallListener {
  /** The sender of the last message that can make the store write. A store writes some events after the message. */
  private cause: Address | undefined;
  /** The requests without an answer, oldest first, and their arrivals in virtual microseconds. */
  private readonly open = new Map<NodeCall, number>();
  private readonly tactics: TacticPlayer;

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: Address,
  ) {
    this.tactics = context.tactics;
  }

  called(client: Address, call: NodeCall): void {
    if (!(call.method in STORE_METHODS)) return;
    const { now } = this.context.simulation;
    const [oldest] = this.open.set(call, now).values();
    const hasOldRequest = now - oldest! >= OLD_REQUEST_AGE;
    const isUpdate = UPDATES.has(call.method);
    if (isUpdate) this.cause = client;
    this.tactics.observe({ kind: 'call', actor: client, other: this.store, isUpdate, hasOldRequest });
  }

  /** A refusal, such as `NotLeader`, is not an answer for the tactics. */
  answered(client: Address, call: NodeCall, response: unknown): void {
    if (!this.open.delete(call) || response === 'unknown') return;
    const { method, request } = call;
    if ((response as { regionError?: unknown } | undefined)?.regionError !== undefined) return;
    const region = (request as { context?: Context }).context?.regionId;
    this.tactics.observe({ kind: 'answer', actor: this.store, other: client, isUpdate: UPDATES.has(method), region });
  }

  received({ fromPeer, message }: RaftMessage): void {
    const isVote = message?.msgType === MessageType.MsgRequestVote;
    if (isVote || (message?.entries.length ?? 0) > 0) this.cause = fromPeer?.storeId;
  }

  sent({ toPeer }: RaftMessage): void {
    this.tactics.observe({ kind: 'send', actor: this.store, other: toPeer?.storeId });
  }

  started(): void {
    this.open.clear();
    this.tactics.observe({ kind: 'ready', actor: this.store });
  }

  /** The store's engine, whose writes are reported. */
  engine({ engine, isAlive }: NodeInterfaces): Engine {
    const write: Engine['write'] = (batch, options) => {
      if (isAlive()) this.tactics.observe({ kind: 'write', actor: this.store, other: this.cause });
      this.cause = undefined;
      return engine.write(batch, options);
    };
    return Object.freeze({ ...engine, write });
  }
}

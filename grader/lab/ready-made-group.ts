/** Gives a test the same control of a ready-made group as of its own nodes. */
import type { RaftNode } from '#cluster/raft-node';
import * as kinds from '#grader/catalogue/ready-made-groups';
import type { ScenarioContext } from '#harness/scenario/context';
import type { StoreMessages } from '#harness/simulation/network/store-messages';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { TypedMessage } from '#kit/design/replicated-store';

import { misuse, requireThat } from './arguments';
import type { Neighbours } from './incarnation';
import { LabNode, type Methods } from './node';

export type GroupKind = 'raftNodes' | 'stores' | 'standaloneStore';

const POLL_MS = 10;
/** After a lost election, the others need this time to elect a leader, which completes the loser's log. */
const BETWEEN_CAMPAIGNS_MS = 2_000;
const ELECTED_WITHIN_MS = 20_000;

class ReadyMadeNode extends LabNode {
  /** The host and the service of the latest incarnation. */
  host: unknown;
  methods: object = {};

  override copyResult(method: string, result: unknown, keepsCollections?: boolean): unknown {
    if (result instanceof Promise)
      throw misuse(`${method} is asynchronous, so use call of a client instead of inspect`);
    return super.copyResult(method, result, keepsCollections);
  }

  override wipe(): void {
    throw beyondRaft('wipe');
  }

  override requireMethod(method: string): void {
    if (this.simulated.service === undefined || Object.hasOwn(this.methods, method)) return;
    throw misuse(`${this.name} has no method ${method}. Available methods: ${Object.keys(this.methods).join(', ')}`);
  }
}

export class ReadyMadeGroup {
  readonly nodes: readonly ReadyMadeNode[];
  private readonly group: kinds.ReadyMade<unknown>;

  /** Creates the nodes without starting them. */
  constructor(
    private readonly context: ScenarioContext,
    { kind, part, count }: { readonly kind: GroupKind; readonly part: string; readonly count: number },
    private readonly intercept: Neighbours['intercept'],
  ) {
    this.group = kinds[kind](context, part, count);
    this.nodes = this.group.nodes.map((simulated) => this.handleFor(simulated as SimulatedNode<Methods>));
    const describeCalls = context.describe;
    context.describe = () => [describeCalls(), this.group.describe()].filter(Boolean).join('\n');
    context.describeProgress = () => this.group.describe();
  }

  private handleFor(simulated: SimulatedNode<Methods>): ReadyMadeNode {
    const node = new ReadyMadeNode(`${this.group.noun} ${simulated.id}`, simulated, this.context);
    simulated.wrapBoot((boot) => async (interfaces) => {
      const host = await boot({ ...interfaces, messages: this.intercepted(interfaces.messages, node) });
      const methods = this.group.serviceOn(host, simulated.id);
      if (interfaces.isAlive()) Object.assign(node, { host, methods });
      // The harness reads the fields of the host from the service.
      return { ...host, ...methods };
    });
    return node;
  }

  private intercepted(messages: StoreMessages, from: LabNode): StoreMessages {
    return {
      onMessage: (receive) => messages.onMessage(receive),
      send: (to, type, body, options) => {
        // A store wraps a message of Raft in one that names the region.
        const { message = body } = body as { readonly message?: unknown };
        const shown = { ...(message as object), type } as TypedMessage;
        const { message: passed, heldMs } = this.intercept(shown, from.name, `${this.group.noun} ${to}`);
        if (passed !== shown) this.context.simulation.failWith(beyondRaft('replace'));
        // Without a region, the message does not share the fate of others that leave in the same event.
        messages.send(to, type, body, heldMs === undefined ? options : { ...options, region: undefined, heldMs });
      },
    };
  }

  async elect(node: unknown): Promise<void> {
    const candidate = this.nodes.find((each) => each === node && this.raftOf(each) !== undefined);
    requireThat(
      candidate !== undefined,
      'the argument of elect',
      'a running node of raftNodes or stores',
      nameOf(node),
    );
    const campaign = async (): Promise<void> => {
      for (let waitedMs = 0; !this.isFollowed(candidate); waitedMs += POLL_MS) {
        // The host sends the requests for votes at its next tick.
        if (waitedMs % BETWEEN_CAMPAIGNS_MS === 0) candidate.simulated.notify(() => this.raftOf(candidate)!.campaign());
        await this.context.simulation.sleep(POLL_MS);
      }
    };
    await this.context.within(ELECTED_WITHIN_MS, `A majority follows ${candidate.name}`, campaign());
  }

  /** Whether a node leads the latest term that a majority knows. */
  private isFollowed(leader: ReadyMadeNode): boolean {
    const own = this.raftOf(leader)?.status();
    const statuses = this.nodes.flatMap((node) => this.raftOf(node)?.status() ?? []);
    const followers = statuses.filter((status) => status.leader === own?.id && status.term === own.term);
    return own?.role === 'leader' && followers.length > this.nodes.length / 2;
  }

  /** `undefined` while the node is down or starting. */
  private raftOf({ simulated, host }: ReadyMadeNode): RaftNode | undefined {
    return simulated.service && this.group.raftOf?.(host);
  }
}

function beyondRaft(what: string): Error {
  return misuse(`a ready-made group cannot use ${what}, because its invariants do not hold after such a fault`);
}

function nameOf(node: unknown): unknown {
  return node instanceof LabNode ? node.name : node;
}

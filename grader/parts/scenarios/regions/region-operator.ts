import { type Purpose, chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import { ifUnknown } from '#harness/scenario/store/simulated-calls';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';

import { regionControl } from './region-control';
import { type Order, OrderClient, additionOf, removalOf, splitOf, transferOf } from './region-orders';

const KIND = purpose('operator: kind of change');
const REGION = purpose('operator: region');
const PEER = purpose('operator: peer');
const KEY = purpose('operator: split key');
const ADDS = purpose('operator: does it add a peer');
const ASKED = purpose('operator: which store it asks');
const PAUSE = purpose('operator: pause');

/** One in this many requests goes to a random store instead of the leader's. */
const REQUESTS_PER_RANDOM_STORE = 10;

export type ChangeKind = 'change peer' | 'split' | 'transfer';

export interface OperatorOptions {
  /** The virtual time after which the operator requests no more changes. */
  readonly untilMs: number;
  /** The kinds of changes, drawn with equal probability. List a kind twice to double its weight. */
  readonly mix: readonly ChangeKind[];
  readonly splitKeys: readonly Uint8Array[];
  /** The maximum pause between two requested changes. */
  readonly everyMs: number;
}

/**
 * A client that requests random changes of regions: it adds and removes peers, splits regions and transfers leadership.
 * It also sends the orders of tactics.
 */
export class RegionOperator {
  private readonly orders: OrderClient;
  private last = 0;

  constructor(
    private readonly context: ScenarioContext,
    private readonly group: StoreGroup,
    private readonly options: OperatorOptions,
  ) {
    this.orders = new OrderClient(context, group);
    const failWith = (error: unknown): void => context.simulation.failWith(error);
    context.tactics.regions = regionControl(group, {
      movesPeers: options.mix.includes('change peer'),
      splitKeys: options.mix.includes('split') ? options.splitKeys : [],
      send: (region, order) => {
        const leader = group.leader(region.id);
        if (leader !== undefined) this.orders.send(leader, region, order).catch(failWith);
      },
      withPeerId: (use) => {
        if (group.replicated === undefined) use(group.allocateId());
        else this.idOfScheduler().then((id) => id !== undefined && use(id), failWith);
      },
    });
  }

  async run(): Promise<void> {
    const { simulation } = this.context;
    const { untilMs, everyMs } = this.options;
    while (simulation.now < untilMs * MICROSECONDS_PER_MILLISECOND && this.context.mayRun(this.id, this.last + 1)) {
      const number = ++this.last;
      await simulation.sleep(chooseBetween(simulation.choices, PAUSE, this.id, number, 1, everyMs));
      if (this.context.shouldRun(this.id, number)) await this.order(number);
    }
  }

  private async order(number: number): Promise<void> {
    const due = this.context.untilDue(this.id, number);
    if (due !== undefined) await due;
    const regions = this.group.newestRegions();
    const region = regions[this.choose(REGION, number, regions.length)]!;
    const order = this.draw(region, number);
    const added = order.request.changePeer?.changeType === ConfChangeType.AddNode && order.request.changePeer.peer;
    if (added && this.group.replicated !== undefined) return this.addWithIdOfScheduler(region, added.storeId, number);
    await this.orders.send(this.storeFor(region, number), region, order);
  }

  /**
   * Adds a peer with an id allocated by the scheduler. Stores rely on ascending peer ids, so if a real scheduler adds
   * peers too, all ids must come from it.
   */
  private async addWithIdOfScheduler(region: Region, storeId: number, number: number): Promise<void> {
    const id = await this.idOfScheduler();
    if (id === undefined) return;
    await this.orders.send(this.storeFor(region, number), region, additionOf(region, { id, storeId }));
  }

  private idOfScheduler(): Promise<number | undefined> {
    return this.group.replicated!.clientFor(this.orders.client).allocateId().catch(ifUnknown(undefined));
  }

  /** Chooses the store for a request: usually the leader's, sometimes another one, which must reject it. */
  private storeFor({ id }: Region, number: number): KvStore {
    const { stores } = this.group;
    const any = this.choose(ASKED, number, REQUESTS_PER_RANDOM_STORE * stores.length);
    return (any >= stores.length ? this.group.leader(id) : undefined) ?? stores[any % stores.length]!;
  }

  private draw(region: Region, number: number): Order {
    const { mix, splitKeys } = this.options;
    const kind = mix[this.choose(KIND, number, mix.length)]!;
    if (kind === 'split')
      return splitOf(region, splitKeys[this.choose(KEY, number, splitKeys.length)]!, () => this.group.allocateId());
    return kind === 'transfer' ? transferOf(region, this.peerOf(region, number)) : this.changePeer(region, number);
  }

  /** Adds or removes a peer. Adding is preferred if the region has fewer than three peers. */
  private changePeer(region: Region, number: number): Order {
    const free = this.group.stores
      .map(({ id }) => id)
      .filter((id) => !region.peers.some(({ storeId }) => storeId === id));
    const weights = region.peers.length < 3 ? { add: 3, remove: 1 } : { add: 1, remove: 3 };
    const draw = (bound: number): number => this.choose(ADDS, number, bound);
    const adds = region.peers.length === 1 || (free.length > 0 && chooseWeighted(weights, draw) === 'add');
    if (!adds) return removalOf(region, this.peerOf(region, number));
    return additionOf(region, { id: this.group.allocateId(), storeId: free[this.choose(PEER, number, free.length)]! });
  }

  private peerOf({ peers }: Region, number: number): Region['peers'][number] {
    return peers[this.choose(PEER, number, peers.length)]!;
  }

  private choose(what: Purpose, number: number, bound: number): number {
    return this.context.simulation.choices.choose(what, this.id, number, bound);
  }

  private get id(): number {
    return this.orders.client.id;
  }
}

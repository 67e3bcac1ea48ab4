/**
 * Goal: the scheduler, running the solution, balances a cluster and then stops issuing orders. Method: a model of the
 * cluster, without Raft, executes the orders. Each seed has a different cluster, whose regions report in random order.
 */
import type { ModelCluster as Cluster, ModelRegion } from '#cluster/scheduler/model-cluster';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { tidb } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { purpose } from '#harness/simulation/choices/choices';
import { describeInfo, describeInfos, describeOrder, indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { SIZE_FACTOR } from '#grader/parts/scenarios/regions/settings';

const PROPERTY = 'convergence';
const CLUSTERS = purpose('clusters that converge');
const REGIONS_MAX = 15;
/** The maximum number of orders in a message. */
const ORDERS_SHOWN = 8;
/**
 * The maximum number of orders per region until the cluster is balanced. It leaves room for repairing replicas, moving
 * each replica a few times, and transferring leadership.
 */
const ORDERS_PER_REGION = 20;
const ROUNDS_MAX = 500;
/** After this many rounds without an order, the cluster counts as settled. */
const QUIET_ROUNDS = 5;
/** A store that is silent for longer than this many steps is down. */
const STEPS_UNTIL_DOWN = 60;
/** A balanced cluster must get no order during this many heartbeats. */
const QUIET_HEARTBEATS = 50;

export const convergence = gradedTest('lab3c', 'convergence', {
  title:
    'The scheduler spreads data and leaders evenly over the stores. It gives a limited number of orders, and then ' +
    'no more',
  points: 3,
  seeds: 12,
  recordsName: true,
  settings: [SIZE_FACTOR],
  references: tidb('section 4.1.3'),
  docsAnchor: 'convergence',
  cases: () => [
    testCase('A cluster with randomly placed peers becomes balanced, and stays so', randomPlacement),
    testCase('A new store gets its share, with one move per peer that it gets', addedStore),
    testCase('A store loses its peers while it is down, and gets peers when it returns', downAndBack),
  ],
});

interface ClusterModule {
  readonly ModelCluster: typeof Cluster;
}

class ConvergingCluster {
  readonly cluster: Cluster;
  private lastOrders: readonly string[] = [];

  private constructor(
    { ModelCluster }: ClusterModule,
    readonly stores: number[],
    regions: readonly ModelRegion[],
    private readonly draws: Draws,
    private readonly notes: SubjectNotes,
  ) {
    this.cluster = new ModelCluster(stores, regions, { minRegionSize: 1 });
  }

  static async start(
    context: ScenarioContext,
    draw: (draws: Draws) => { readonly stores: number[]; readonly regions: readonly ModelRegion[] },
  ): Promise<ConvergingCluster> {
    const code = await loadCode(context);
    const draws = new Draws(context, CLUSTERS);
    const { stores, regions } = draw(draws);
    return new ConvergingCluster(
      code.load('#cluster/scheduler/model-cluster'),
      stores,
      regions.map((region) => ({ ...region, size: region.size * context.setting(SIZE_FACTOR) })),
      draws,
      code.subject('cluster'),
    );
  }

  /** Lets random regions send heartbeats. */
  report(times: number): void {
    for (let i = 0; i < times; i++) this.step(this.draws.below(this.cluster.regions.length));
    this.expectNoneRefused();
  }

  /**
   * Lets all regions send heartbeats, in random order, until no more orders come. Then checks that the cluster is
   * balanced over `stores`. Two stores may still differ by exactly twice the size of a region.
   */
  expectSettles(stores: readonly number[], when: string): void {
    const { cluster } = this;
    const positions = cluster.regions.map((_, position) => position);
    const before = cluster.orders.length;
    for (let rounds = 0, quiet = 0; quiet < QUIET_ROUNDS; rounds++) {
      const known = cluster.orders.length;
      for (const position of this.draws.shuffled(positions)) this.step(position);
      this.expectNoneRefused();
      quiet = cluster.orders.length === known ? quiet + 1 : 0;
      const orders = cluster.orders.length - before;
      check(
        orders <= cluster.regions.length * ORDERS_PER_REGION && rounds < ROUNDS_MAX,
        PROPERTY,
        () =>
          `${when}. Expected no more orders after at most ${cluster.regions.length * ORDERS_PER_REGION}, ` +
          `found ${orders} ` +
          `in ${rounds + 1} rounds, the last ones:\n${indented(this.lastOrders.join('\n'))}\n${this.describe()}`,
      );
    }
    this.expectBalanced(stores, when);
  }

  expectQuiet(times: number, when: string): void {
    const before = this.cluster.orders.length;
    this.report(times);
    const orders = this.cluster.orders.length - before;
    check(orders === 0, PROPERTY, () => `${when}. Expected no orders, found ${orders}.\n${this.describe()}`);
  }

  /** One region sends a heartbeat, and executes the order that it receives. */
  private step(position: number): void {
    const { cluster } = this;
    const known = cluster.orders.length;
    cluster.step(position);
    for (const order of cluster.orders.slice(known)) {
      const text = `region ${cluster.regions[position]!.region.id}: ${describeOrder(order)}`;
      this.lastOrders = [...this.lastOrders, text].slice(-ORDERS_SHOWN);
      this.notes.tell(() => `the scheduler gives the order \`${text}\``);
    }
  }

  private expectNoneRefused(): void {
    const refused = this.cluster.refused[0];
    check(
      refused === undefined,
      'stale heartbeats',
      () =>
        'Heartbeats arrived in the order in which they were sent. ' +
        `Expected that all are accepted, but this one was refused:\n  ${describeInfo(refused!)}`,
    );
  }

  private expectBalanced(stores: readonly number[], when: string): void {
    const { cluster } = this;
    for (const { region, approximateSize, leader } of cluster.regions) {
      const own = region.peers.map(({ storeId }) => storeId);
      const isComplete = own.length === 3 && own.every((storeId) => stores.includes(storeId));
      const where = `region ${region.id} has peers on stores ${own.join(', ') || 'none'}`;
      check(
        isComplete,
        PROPERTY,
        () => `${when}. Expected 3 peers per region on stores ${stores.join(', ')}, but ${where}.\n${this.describe()}`,
      );
      for (const from of own) {
        // Other tests judge a difference of exactly twice the size.
        const better = stores.find(
          (to) => !own.includes(to) && cluster.sizeOn(from) - cluster.sizeOn(to) > 2 * approximateSize,
        );
        check(
          better === undefined,
          PROPERTY,
          () =>
            `${when}, and there are no more orders. But ${where}, and should move from store ${from} to store ` +
            `${better}.\n${this.describe()}`,
        );
        check(
          cluster.leadersOn(leader.storeId) - cluster.leadersOn(from) < 2,
          PROPERTY,
          () =>
            `${when}, and there are no more orders. But ${where}, and its leader should move from store ` +
            `${leader.storeId} to store ${from}.\n${this.describe()}`,
        );
      }
    }
  }

  private describe(): string {
    const { cluster, stores } = this;
    const sizes = stores.map((id) => `store ${id}: ${cluster.sizeOn(id)} bytes, ${cluster.leadersOn(id)} leaders`);
    return `${indented(sizes.join('\n'))}\n${indented(describeInfos(cluster.regions))}`;
  }
}

function randomRegions(draws: Draws, stores: readonly number[]): readonly ModelRegion[] {
  const sizeMax = draws.oneOf([1, 4, 20]);
  return Array.from({ length: draws.between(1, REGIONS_MAX) }, () => ({
    size: draws.between(1, sizeMax),
    stores: draws.some(stores, draws.between(1, stores.length)),
  }));
}

function storeIds(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

async function randomPlacement(context: ScenarioContext): Promise<void> {
  const converging = await ConvergingCluster.start(context, (draws) => {
    const stores = storeIds(draws.between(4, 6));
    return { stores, regions: randomRegions(draws, stores) };
  });
  const when = 'A cluster with a random placement has followed the orders';
  converging.report(30);
  converging.expectSettles(converging.stores, when);
  converging.expectQuiet(QUIET_HEARTBEATS, `${when}, and is balanced`);
}

/** All regions have the same size, so the size of the new store tells how many peers it has. */
async function addedStore(context: ScenarioContext): Promise<void> {
  const size = 10;
  const converging = await ConvergingCluster.start(context, (draws) => {
    const stores = storeIds(draws.between(3, 5));
    return {
      stores,
      regions: Array.from({ length: stores.length * draws.between(1, 3) }, () => ({
        size,
        stores: draws.some(stores, 3),
      })),
    };
  });
  const { cluster, stores } = converging;
  converging.expectSettles(stores, 'A cluster has followed the orders');
  const before = cluster.orders.length;
  const added = stores.length + 1;
  cluster.addStore(added);
  converging.expectSettles([...stores, added], `Store ${added} was added, empty`);
  // A move is two changes of peers: an addition and a removal.
  const moves = cluster.orders.slice(before).filter(({ changePeer }) => changePeer !== undefined).length / 2;
  const share = cluster.sizeOn(added) / (size * context.setting(SIZE_FACTOR));
  check(
    moves === share,
    PROPERTY,
    () => `Store ${added} was added, empty. It has ${share} peers now. Expected as many moves, found ${moves}.`,
  );
}

async function downAndBack(context: ScenarioContext): Promise<void> {
  const converging = await ConvergingCluster.start(context, (draws) => {
    const stores = storeIds(5);
    return { stores, regions: randomRegions(draws, stores) };
  });
  const { cluster, stores } = converging;
  converging.expectSettles(stores, 'A cluster has followed the orders');
  const victim = 1 + context.simulation.choices.choose(CLUSTERS, 1, 0, stores.length);
  cluster.crash(victim);
  converging.report(STEPS_UNTIL_DOWN);
  const others = stores.filter((storeId) => storeId !== victim);
  converging.expectSettles(others, `Store ${victim} is down`);
  cluster.restart(victim);
  converging.expectSettles(stores, `Store ${victim} was down, and has come back`);
  converging.expectQuiet(QUIET_HEARTBEATS, `Store ${victim} has come back, and the cluster is balanced`);
}

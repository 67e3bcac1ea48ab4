import type { ScenarioContext } from '#harness/scenario/context';
import { clientAddress } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import { MICROSECONDS_PER_MILLISECOND, type Simulation, toMicroseconds } from '#harness/simulation/simulation';

import type { Actor, Expectation, FaultPeriod, Model, Start, World } from './api';
import {
  DEFAULT_TIMEOUT_MS,
  Unfinished,
  misuse,
  requireDuration,
  requireFunction,
  requireInteger,
  requireKeys,
  requireText,
  requireThat,
  requireWait,
} from './arguments';
import { isErrorOfCrash } from './boundary';
import { LabClient } from './client';
import { checkExpectation, isAsExpected, noteInspection, requireExpectation, setClockOfRun } from './expectation';
import type { Decide } from './interceptors';
import { CallLog } from './linearizability';
import { linksFor } from './network';
import { LabNode, type Methods } from './node';
import { NodeTable } from './node-table';
import type * as ReadyMadeFile from './ready-made-group';
import { refuseRealTimeDuring } from './real-time';
import { setScopeOfRun } from './solution-module';
import { requireSleepsAwaited, watched } from './unawaited';

const RANDOM = purpose('lab: a random number of the test');

/** How often `eventually` asks for the value again. */
const POLLS = 20;

/** The methods that return a promise. */
const ASYNCHRONOUS = ['elect', 'sleep', 'heal', 'underFaults', 'eventually'] as const;

const ONLY_NODES = 'a world with raftNodes, stores or standaloneStore can have no other nodes';

/** Implements `World` with the `ScenarioContext` of one run. */
export class LabWorld {
  private readonly simulation: Simulation;
  private readonly table: NodeTable;
  private readonly calls = new CallLog();
  /** The functions that end the scripted partitions. */
  private readonly partitions = new Set<() => void>();
  private readonly unfinished = new Unfinished();
  private readyMade: ReadyMadeFile.ReadyMadeGroup | undefined;
  private draws = 0;
  private hasInjectedFaults = false;

  /**
   * @param hasFaults whether the test lists kinds of random faults
   * @param part the part to which the test belongs
   */
  constructor(
    private readonly context: ScenarioContext,
    private readonly hasFaults: boolean,
    private readonly part: string,
  ) {
    this.simulation = context.simulation;
    this.table = new NodeTable(context);
    context.describe = () => this.calls.print();
    for (const name of ASYNCHRONOUS) {
      const method = this[name].bind(this) as (...values: unknown[]) => Promise<void>;
      this[name] = (...values: unknown[]) => watched(context, name, method(...values));
    }
  }

  async run(test: (world: World) => Promise<void> | void): Promise<void> {
    setScopeOfRun(() => this.context.clientCode());
    setClockOfRun(this.simulation);
    refuseRealTimeDuring(this.simulation);
    try {
      // The types of `World` relate each call to the methods of a service. At run time, that is checked by name.
      await test(this as unknown as World);
    } catch (error) {
      // The simulation ignores this error, so the test would end here, and pass.
      if (isErrorOfCrash(error)) throw misuse('it calls code of a node that has crashed', error as Error);
      throw error;
    }
    this.unfinished.requireNone();
    await requireSleepsAwaited(this.context);
    if (this.hasFaults && !this.hasInjectedFaults)
      throw misuse('the test lists faults, but they happen only during world.underFaults');
  }

  get now(): number {
    return this.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }

  node(name: string, start: Start<Methods>): LabNode {
    this.table.requireRoomFor(1);
    return this.createGroup([name], start)[0]!;
  }

  nodes(count: number, name: string, start: Start<Methods>): LabNode[] {
    this.table.requireRoomFor(count);
    requireText('the name of the nodes', name);
    const names = Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);
    return this.createGroup(names, start);
  }

  private createGroup(group: readonly string[], start: Start<Methods>): LabNode[] {
    requireFunction('the function that starts a node', start);
    if (this.readyMade !== undefined) throw misuse(ONLY_NODES);
    const nodes = group.map((name) => this.table.create(name, group, start));
    for (const node of nodes) node.firstStart = node.start();
    return nodes;
  }

  raftNodes(count: number): LabNode[] {
    return this.createReadyMade('raftNodes', count);
  }

  stores(count: number): LabNode[] {
    return this.createReadyMade('stores', count);
  }

  standaloneStore(): LabNode {
    return this.createReadyMade('standaloneStore', 1)[0]!;
  }

  private createReadyMade(kind: ReadyMadeFile.GroupKind, count: number): LabNode[] {
    if (this.table.all.length > 0) throw misuse(ONLY_NODES);
    this.table.requireRoomFor(count);
    // Loaded only when it is needed, so that the tests of other labs start fast.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { ReadyMadeGroup } = require('./ready-made-group') as typeof ReadyMadeFile;
    this.readyMade = new ReadyMadeGroup(this.context, { kind, part: this.part, count }, (...sent) =>
      this.table.interceptors.ask(...sent),
    );
    for (const node of this.readyMade.nodes) {
      this.table.add(node, { checksResults: false });
      node.firstStart = node.start();
    }
    return [...this.readyMade.nodes];
  }

  async elect(node: unknown): Promise<void> {
    const { readyMade } = this;
    if (readyMade === undefined) throw misuse('elect needs a node of raftNodes or stores');
    await this.unfinished.during('elect', async () => {
      await this.table.started();
      await readyMade.elect(node);
    });
  }

  client(options: { readonly on?: LabNode; readonly timeoutMs?: number } = {}): LabClient {
    requireKeys('the options of client', options, ['on', 'timeoutMs']);
    const { on, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    if ('on' in options) requireThat(on instanceof LabNode, 'the option on', 'a node', on);
    requireDuration('timeoutMs', timeoutMs);
    return new LabClient(this.context, this.calls, timeoutMs, on, () => this.table.started(), this.unfinished);
  }

  async sleep(milliseconds: number): Promise<void> {
    requireWait('the argument of sleep', milliseconds);
    await this.table.started();
    await this.simulation.sleep(milliseconds);
  }

  random(bound: number): number {
    requireInteger('the bound of random', bound, 1);
    return this.simulation.choices.choose(RANDOM, 0, ++this.draws, bound);
  }

  partition(side: readonly Actor[], others?: readonly Actor[]): () => void {
    const inside = addressesOf(side);
    const from = others === undefined ? undefined : addressesOf(others).filter((other) => !inside.includes(other));
    const endFault = this.context.startFault({ kind: 'partition', side: inside, ...(from && { from }) });
    const end = (): void => void (this.partitions.delete(end) && endFault());
    this.partitions.add(end);
    return end;
  }

  intercept(decide: Decide): () => void {
    requireFunction('the argument of intercept', decide);
    return this.table.interceptors.add(decide);
  }

  countMessages(type?: string): number {
    if (type !== undefined) requireText('the argument of countMessages', type);
    return this.table.interceptors.count(type);
  }

  network(options: unknown): void {
    this.context.network.betweenNodes = linksFor(options);
  }

  async heal(): Promise<void> {
    for (const end of this.partitions) end();
    const nodes = this.table.all.filter(({ simulated }) => !simulated.staysDown);
    for (const node of nodes) node.resume();
    await Promise.all(nodes.map((node) => (node.isUp ? node.started : node.start())));
  }

  async underFaults(period: FaultPeriod, work: () => Promise<unknown>): Promise<void> {
    requireKeys('the period of underFaults', period, ['forMs', 'longestMs', 'nodes']);
    const { forMs, longestMs = Math.ceil(forMs / 4), nodes = this.table.all } = period;
    requireInteger('forMs', forMs, 1);
    requireWait('forMs', forMs);
    requireInteger('longestMs', longestMs, 1);
    requireFunction('the second argument of underFaults', work);
    const victims = labNodes(nodes).map(({ simulated }) => simulated);
    if (!this.hasFaults) throw misuse("underFaults needs an option of the test, such as faults: ['crash']");
    if (this.hasInjectedFaults) throw misuse('a test can call underFaults only once');
    this.hasInjectedFaults = true;
    const injectAndHeal = async (): Promise<void> => {
      const fromMs = Math.ceil(this.now);
      const stores = this.table.all.map(({ simulated }) => simulated.id);
      this.context.injectFaults(victims, { stores, fromMs, untilMs: fromMs + forMs, longestMs });
      await this.simulation.sleep(forMs);
      const healed = this.heal();
      this.context.heal();
      await healed;
    };
    await this.unfinished.during('underFaults', async () => {
      await this.table.started();
      // `work` begins first, so that faults also hit the clients that it creates at once.
      await Promise.all([work(), injectAndHeal()]);
    });
  }

  invariant(checks: () => void): void {
    requireFunction('the argument of invariant', checks);
    this.simulation.invariant(() => {
      const result: unknown = checks();
      // What an invariant has inspected is not the topic of the test's next check.
      noteInspection(undefined);
      // A test that returns a condition, or awaits something, would check nothing.
      requireThat(result === undefined, 'the result of an invariant, which calls check,', 'undefined', result);
    });
  }

  async eventually<Value>(
    property: string,
    given: Expectation<Value> & { readonly found: () => Value | Promise<Value>; readonly withinMs: number },
  ): Promise<void> {
    requireExpectation(property, given, ['withinMs']);
    const { found: find, withinMs, ...expectation } = given;
    requireFunction('found', find);
    requireWait('withinMs', withinMs);
    await this.unfinished.during('eventually', async () => {
      await this.table.started();
      const deadline = this.simulation.now + toMicroseconds(withinMs);
      const leftMs = (): number => (deadline - this.simulation.now) / MICROSECONDS_PER_MILLISECOND;
      let found = await find();
      while (!isAsExpected(expectation, found) && leftMs() > 0) {
        await this.simulation.sleep(Math.min(leftMs(), Math.max(1, withinMs / POLLS)));
        found = await find();
      }
      checkExpectation(property, { ...expectation, what: `${expectation.what} after ${withinMs} ms`, found });
    });
  }

  checkLinearizable(property: string, nodes: readonly Actor[], model: Model<Methods, unknown>): void {
    requireText('the property', property);
    this.calls.checkLinearizable(property, labNodes(nodes), model);
  }
}

function labNodes(nodes: readonly Actor[]): readonly LabNode[] {
  const isList = Array.isArray(nodes) && nodes.length > 0 && nodes.every((node) => node instanceof LabNode);
  requireThat(isList, 'nodes', 'a list of nodes', nodes);
  return nodes;
}

function addressesOf(actors: readonly Actor[]): number[] {
  requireThat(Array.isArray(actors), 'a side of a partition', 'a list', actors);
  return actors.map((actor) => {
    if (actor instanceof LabClient && actor.on !== undefined)
      throw misuse(
        `a partition cannot name ${actor.name}, which does not use the network. Name ${actor.on.name} instead`,
      );
    if (actor instanceof LabClient) return clientAddress(actor.simulated.id);
    requireThat(actor instanceof LabNode, 'each member of a side', 'a node or a client', actor);
    return actor.simulated.id;
  });
}

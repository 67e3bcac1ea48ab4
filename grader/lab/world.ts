import type { ScenarioContext } from '#harness/scenario/context';
import { NodeDescription } from '#harness/scenario/node-description';
import { clientAddress } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import { stackOf } from '#harness/simulation/failure-from';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import { MICROSECONDS_PER_MILLISECOND, type Simulation } from '#harness/simulation/simulation';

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
import { Sharing, errorsOfCrashes } from './boundary';
import { LabClient } from './client';
import { printData } from './data';
import { checkExpectation, isAsExpected, noteInspection, requireExpectation, setClockOfRun } from './expectation';
import { type Neighbours, nodeFor } from './incarnation';
import { type Decide, Interceptors } from './interceptors';
import { CallLog } from './linearizability';
import { linksFor } from './network';
import { LabNode, type Methods } from './node';
import type * as ReadyMadeFile from './ready-made-group';
import { refuseRealTimeDuring } from './real-time';
import { type ScopeHost, setScopeOfRun, startInScope } from './solution-module';

const RANDOM = purpose('lab: a random number of the test');

const NODES_MAX = 100;

/** How often `eventually` asks for the value again. */
const POLLS = 20;

/** Reports give these names to other actors. */
const RESERVED_NAMES = /^(?:client|(?:world|simulation|test)$)/;

const ONLY_NODES = 'a world with raftNodes, stores or standaloneStore can have no other nodes';

/** Implements `World` with the `ScenarioContext` of one run. */
export class LabWorld {
  private readonly simulation: Simulation;
  private readonly byName = new Map<string, LabNode>();
  private readonly calls = new CallLog();
  private readonly descriptions = new Map<string, NodeDescription>();
  private readonly interceptors: Interceptors;
  private readonly sharing = new Sharing();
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
    this.interceptors = new Interceptors(context, (name) => this.byName.get(name)?.simulated.id);
    context.describe = () => this.calls.print();
    if (this.simulation.trace.keepsEvents)
      this.simulation.invariant(() => this.descriptions.forEach((description) => description.note()));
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
      if (errorsOfCrashes.has(error as object))
        throw misuse('it calls code of a node that has crashed', error as Error);
      throw error;
    }
    this.unfinished.requireNone();
    if (this.hasFaults && !this.hasInjectedFaults)
      throw misuse('the test lists faults, but they happen only during world.underFaults');
  }

  get now(): number {
    return this.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }

  node(name: string, start: Start<Methods>): LabNode {
    this.requireRoomFor(1);
    return this.createGroup([name], start)[0]!;
  }

  nodes(count: number, name: string, start: Start<Methods>): LabNode[] {
    this.requireRoomFor(count);
    requireText('the name of the nodes', name);
    const names = Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);
    return this.createGroup(names, start);
  }

  private requireRoomFor(count: number): void {
    requireInteger('the number of nodes', count, 1);
    const total = this.byName.size + count;
    requireThat(total <= NODES_MAX, 'the number of nodes', `at most ${NODES_MAX}`, total);
  }

  private createGroup(group: readonly string[], start: Start<Methods>): LabNode[] {
    requireFunction('the function that starts a node', start);
    if (this.readyMade !== undefined) throw misuse(ONLY_NODES);
    const nodes = group.map((name) => this.createNode(name, group, start));
    for (const node of nodes) node.firstStart = node.restart();
    return nodes;
  }

  private createNode(name: string, group: readonly string[], start: Start<Methods>): LabNode {
    requireText('the name of a node', name);
    const isFree = !RESERVED_NAMES.test(name) && !this.byName.has(name);
    requireThat(isFree, 'the name of a node', 'unique, and not client…, world, simulation or test', name);
    const neighbours: Neighbours = {
      group,
      nodes: this.byName,
      nameOf: (address) => this.nodeAt(address)!.name,
      isIntercepted: () => !this.interceptors.isEmpty,
      intercept: (message, from, to) => this.interceptors.ask(message, from, to),
      fail: (error, from, message) => node.failOn(error, this.byName.get(from), printData(message)),
    };
    const simulated: SimulatedNode<Methods> = this.context.store<Methods>(async (interfaces, code) => {
      const description = new NodeDescription(this.simulation, interfaces);
      this.descriptions.set(name, description);
      const given = nodeFor(name, interfaces, description, neighbours);
      await interfaces.engine.open();
      const methods = await startInScope(given, code, this.hostOf(node, interfaces), start);
      description.note();
      if (interfaces.isAlive()) this.simulation.note(simulated.actor, 'started', () => ({}));
      return methods ?? {};
    });
    simulated.disk.keepsOrder = true;
    const node: LabNode = new LabNode(name, simulated, this.context);
    this.simulation.note(simulated.actor, 'subject', () => ({ name, kind: 'shared', isLabNode: true }));
    this.simulation.names.set(simulated.actor, name);
    this.add(node, { checksResults: true });
    return node;
  }

  private nodeAt(address: number): LabNode | undefined {
    return [...this.byName.values()].find(({ simulated }) => simulated.id === address);
  }

  private hostOf(node: LabNode, incarnation: NodeInterfaces): ScopeHost {
    const { isAlive, runtime } = incarnation;
    return {
      isAlive,
      whenRunning: (run) => void (isAlive() && (node.simulated.isPaused ? runtime.setTimer(0, run) : run())),
      expectError: (error) => this.simulation.expectError(error, () => undefined),
      callsSolution: () => void (node.runsSolution = true),
      given: (value, origin) => {
        if (!this.sharing.isShared(value, incarnation)) return;
        this.context.sharedObject ??= { value: printData(value), stack: stackOf(origin) };
      },
    };
  }

  private add(node: LabNode, { checksResults }: { readonly checksResults: boolean }): void {
    this.byName.set(node.name, node);
    node.simulated.callListener = {
      called: (from, { method }) => this.guard(() => node.requireMethod(method, this.nodeAt(from))),
      answered: (_, { method }, response) => {
        if (checksResults) this.guard(() => node.copyResult(method, response));
      },
      failed: (from, { name }, error) => node.failOn(error, this.nodeAt(from), name),
    };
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
    if (this.byName.size > 0) throw misuse(ONLY_NODES);
    this.requireRoomFor(count);
    // Loaded only when it is needed, so that the tests of other labs start fast.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { ReadyMadeGroup } = require('./ready-made-group') as typeof ReadyMadeFile;
    this.readyMade = new ReadyMadeGroup(this.context, { kind, part: this.part, count }, (...sent) =>
      this.interceptors.ask(...sent),
    );
    for (const node of this.readyMade.nodes) {
      this.add(node, { checksResults: false });
      node.firstStart = node.restart();
    }
    return [...this.readyMade.nodes];
  }

  async elect(node: unknown): Promise<void> {
    const { readyMade } = this;
    if (readyMade === undefined) throw misuse('elect needs a node of raftNodes or stores');
    await this.unfinished.during('elect', async () => {
      await this.nodesStarted();
      await readyMade.elect(node);
    });
  }

  client(options: { readonly timeoutMs?: number } = {}): LabClient {
    requireKeys('the options of client', options, ['timeoutMs']);
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    requireDuration('timeoutMs', timeoutMs);
    return new LabClient(this.context, this.calls, timeoutMs, () => this.nodesStarted(), this.unfinished);
  }

  /** It does not wait for a paused node, because the test could never resume it. */
  private nodesStarted(): Promise<unknown> {
    return Promise.all([...this.byName.values()].flatMap((node) => (node.simulated.isPaused ? [] : [node.firstStart])));
  }

  async sleep(milliseconds: number): Promise<void> {
    requireWait('the argument of sleep', milliseconds);
    await this.nodesStarted();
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
    return this.interceptors.add(decide);
  }

  countMessages(type?: string): number {
    if (type !== undefined) requireText('the argument of countMessages', type);
    return this.interceptors.count(type);
  }

  network(options: unknown): void {
    this.context.network.betweenNodes = linksFor(options);
  }

  /** Runs code of the test inside of an event. Its error ends the run, and never reaches the solution. */
  private guard<Result>(run: () => Result): Result | undefined {
    try {
      return run();
    } catch (error) {
      this.simulation.failWith(error);
      return undefined;
    }
  }

  async heal(): Promise<void> {
    for (const end of this.partitions) end();
    const nodes = [...this.byName.values()].filter(({ simulated }) => !simulated.staysDown);
    for (const node of nodes) node.resume();
    await Promise.all(nodes.map((node) => (node.isUp ? node.started : node.restart())));
  }

  async underFaults(period: FaultPeriod, work: () => Promise<unknown>): Promise<void> {
    requireKeys('the period of underFaults', period, ['forMs', 'longestMs', 'nodes']);
    const { forMs, longestMs = Math.ceil(forMs / 4), nodes = [...this.byName.values()] } = period;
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
      const stores = Array.from(this.byName.values(), ({ simulated }) => simulated.id);
      this.context.injectFaults(victims, { stores, fromMs, untilMs: fromMs + forMs, longestMs });
      await this.simulation.sleep(forMs);
      const healed = this.heal();
      this.context.heal();
      await healed;
    };
    await this.unfinished.during('underFaults', async () => {
      await this.nodesStarted();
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
      await this.nodesStarted();
      const deadline = this.simulation.now + Math.round(withinMs * MICROSECONDS_PER_MILLISECOND);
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
    if (actor instanceof LabClient) return clientAddress(actor.simulated.id);
    requireThat(actor instanceof LabNode, 'each member of a side', 'a node or a client', actor);
    return actor.simulated.id;
  });
}

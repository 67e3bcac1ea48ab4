/** Creates the nodes of a world, and connects each to the others, to the test and to the solution. */
import type { ScenarioContext } from '#harness/scenario/context';
import { NodeDescription } from '#harness/scenario/node-description';
import { raftObserver } from '#harness/scenario/raft/boundary-notes';
import { stackOf } from '#harness/simulation/failure-from';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';

import type { Start } from './api';
import { requireInteger, requireText, requireThat } from './arguments';
import { Sharing } from './boundary';
import { printData } from './data';
import { type Neighbours, nodeFor } from './incarnation';
import { Interceptors } from './interceptors';
import { LabNode, type Methods } from './node';
import { type ScopeHost, startInScope } from './solution-module';

const NODES_MAX = 100;

/** Reports give these names to other actors. */
const RESERVED_NAMES = /^(?:client|(?:world|simulation|test)$)/;

export class NodeTable {
  readonly interceptors: Interceptors;
  private readonly simulation: Simulation;
  private readonly byName = new Map<string, LabNode>();
  private readonly descriptions = new Map<string, NodeDescription>();
  private readonly sharing = new Sharing();

  constructor(private readonly context: ScenarioContext) {
    this.simulation = context.simulation;
    this.interceptors = new Interceptors(context, (name) => this.byName.get(name)?.simulated.id);
    if (this.simulation.trace.keepsEvents)
      this.simulation.invariant(() => this.descriptions.forEach((description) => description.note()));
  }

  /** In the order of their creation. */
  get all(): LabNode[] {
    return [...this.byName.values()];
  }

  /** Waits for the first start of each node that is not paused. The test could never resume a paused one. */
  started(): Promise<unknown> {
    return Promise.all(this.all.flatMap((node) => (node.simulated.isPaused ? [] : [node.firstStart])));
  }

  requireRoomFor(count: number): void {
    requireInteger('the number of nodes', count, 1);
    const total = this.byName.size + count;
    requireThat(total <= NODES_MAX, 'the number of nodes', `at most ${NODES_MAX}`, total);
  }

  /** Creates a node without starting it. */
  create(name: string, group: readonly string[], start: Start<Methods>): LabNode {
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
      const observeRaft = raftObserver(this.simulation, interfaces, description);
      const given = nodeFor(name, interfaces, description, neighbours, observeRaft);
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
    return this.all.find(({ simulated }) => simulated.id === address);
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

  add(node: LabNode, { checksResults }: { readonly checksResults: boolean }): void {
    this.byName.set(node.name, node);
    node.simulated.callListener = {
      called: (from, { method }) => this.guard(() => node.requireMethod(method, this.nodeAt(from))),
      answered: (_, { method }, response) => {
        if (checksResults) this.guard(() => node.copyResult(method, response));
      },
      failed: (from, { name }, error) => node.failOn(error, this.nodeAt(from), name),
    };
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
}

import { type Decision, describeDecision } from '#harness/simulation/decisions/decision';
import type { DecisionEffects } from '#harness/simulation/decisions/decided-events';
import type { ScheduledEvent } from '#harness/simulation/event-queue';
import type { Address } from '#harness/simulation/address';
import type { Flight, SimulatedNetwork } from '#harness/simulation/network/simulated-network';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { type Simulation, toMicroseconds } from '#harness/simulation/simulation';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';

export interface DecisionEnvironment {
  readonly simulation: Simulation;
  readonly network: SimulatedNetwork;
  readonly nodes: ReadonlyMap<Address, SimulatedNode<unknown>>;
  /** Starts an asymmetric partition. The returned function ends it. */
  cut(from: Address, to: Address): () => void;
  /** Ends all faults of the run. */
  heal(): void;
}

/** Applies the decisions of the debugger's user to the simulated network and nodes. */
export class NodeDecisions implements DecisionEffects {
  /** For each link that is cut, the function that reconnects it. */
  private readonly cuts = new Map<string, () => void>();
  /** The stores that the user has cut off, until one of their links is connected again. */
  readonly isolated = new Set<Address>();
  /** The nodes that the user has paused or crashed. */
  private readonly stopped = new Set<SimulatedNode<unknown>>();
  /** The decisions that have been applied, in their order. */
  readonly applied: Decision[] = [];

  constructor(private readonly environment: DecisionEnvironment) {}

  isCut(from: Address, to: Address): boolean {
    return this.cuts.has(`${from} ${to}`);
  }

  change(decision: Parameters<DecisionEffects['change']>[0], event: ScheduledEvent): void {
    const { simulation, network } = this.environment;
    const flight = event.subject as Flight;
    if (flight.kind !== 'message') return void simulation.schedule(0, event.run!, event.subject);
    this.applied.push(decision);
    const arriveIn = (microseconds: number): void => void simulation.schedule(microseconds, event.run!, flight);
    const wait = Math.max(0, event.at - simulation.now);
    if (decision.do === 'drop') network.loseOnArrival(flight);
    else if (decision.do === 'delay') arriveIn(wait + toMicroseconds(decision.ms));
    else {
      network.duplicate(flight);
      arriveIn(wait);
    }
  }

  apply(decision: Parameters<DecisionEffects['apply']>[0]): void {
    const { simulation } = this.environment;
    this.applied.push(decision);
    // Many decisions can have the same virtual time, so only a note has the right place in a story.
    if (['cut', 'connect', 'isolate', 'rejoin'].includes(decision.do))
      simulation.note(SIMULATION_ACTOR, 'fault', () => ({ what: describeDecision(decision, simulation.names) }));
    if (decision.do === 'heal') this.heal();
    else if ('from' in decision) this[decision.do](decision.from, decision.to);
    else this.applyToNode(decision);
  }

  private applyToNode(decision: Extract<Decision, { readonly store: Address }>): void {
    const node = this.environment.nodes.get(decision.store);
    if (node === undefined) return;
    if (decision.do === 'crash') node.crash(decision.unsynced);
    else if (decision.do === 'isolate') this.isolate(decision.store);
    else if (decision.do === 'rejoin') this.rejoin(decision.store, decision.except ?? []);
    else node[decision.do]();
    if (decision.do === 'pause' || decision.do === 'crash') this.stopped.add(node);
  }

  /** Called when the test ends its faults. It ends all cuts, but restarts only the nodes that it would crash itself. */
  endStops(): void {
    for (const node of this.stopped) {
      if (node.isPaused) node.resume();
      node.restart();
    }
    this.stopped.clear();
  }

  private isolate(store: Address): void {
    this.forLinksOf(store, [], (from, to) => this.cut(from, to));
    this.isolated.add(store);
  }

  private rejoin(store: Address, except: readonly Address[]): void {
    this.forLinksOf(store, except, (from, to) => this.connect(from, to));
    this.isolated.delete(store);
  }

  private forLinksOf(store: Address, except: readonly Address[], change: (from: Address, to: Address) => void): void {
    for (const other of this.environment.nodes.keys()) {
      if (other === store || except.includes(other)) continue;
      change(store, other);
      change(other, store);
    }
  }

  private cut(from: Address, to: Address): void {
    if (!this.isCut(from, to)) this.cuts.set(`${from} ${to}`, this.environment.cut(from, to));
  }

  private connect(from: Address, to: Address): void {
    this.cuts.get(`${from} ${to}`)?.();
    this.cuts.delete(`${from} ${to}`);
    this.isolated.delete(from);
    this.isolated.delete(to);
  }

  private heal(): void {
    for (const end of this.cuts.values()) end();
    this.cuts.clear();
    this.isolated.clear();
    this.environment.heal();
    for (const node of this.environment.nodes.values()) {
      if (node.isPaused) node.resume();
      node.heal();
    }
  }
}

import type { RaftNode } from '#cluster/raft-node';
import type { Replicator } from '#labs/lab5d/replicator';
import type { GroupWatcher, Watched } from '#harness/checkers/raft/group-watcher';
import { type Basis, basisOf, checkPersisted } from '#harness/checkers/raft/invariants/persisted-before-sent';
import { describeState } from '#harness/trace/describe-state';
import { type CommandAnswer, CommandQueue } from '#harness/scenario/replicator/command-queue';
import type { Figures } from '#harness/scenario/replicator/figures';
import type { ModuleScope } from '#harness/simulation/code-source';
import { KeyValueMachine, type Reading, requestsOf } from '#harness/scenario/replicator/key-value-machine';
import type { LogWriter } from '#harness/scenario/replicator/log-writer';
import type { ReplicatorChecks } from '#harness/scenario/replicator/replicator-checks';
import { check } from '#harness/scenario/check';
import { StateNotes } from '#harness/scenario/state-notes';
import { actorName } from '#harness/simulation/address';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';
import { messageName } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import { encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import type { ReplicatorHost } from '#kit/store/replicator-host';
import type { Entry, Message } from '#kit/wire/raft';
import type { Request } from '#kit/wire/raft-command';
import { raftMessageNote } from '#harness/trace/describe-ready';
import { quantity } from '#kit/quantity';

/** The interval at which a write polls whether its disk is still stalled. */
const STALL_POLL_MS = 20;

/** The simulated speed and memory of a store. */
export interface StoreSpeed {
  /**
   * The duration of each sync. It must be at least the simulated disk's maximum sync latency. Default: the simulated
   * disk's own latency.
   */
  readonly syncMs?: number;
  /** The time that the state machine needs for each call of `apply`, and for each command in it, in milliseconds. */
  readonly applyCallMs: number;
  readonly applyCommandMs: number;
  /** The tick of Raft's clock, in milliseconds. */
  readonly tickMs: number;
  readonly maxPending: number;
}

/** The objects that all incarnations of all stores share. */
export interface ReplicatorHome {
  readonly simulation: Simulation;
  readonly watcher: GroupWatcher;
  readonly checks: ReplicatorChecks;
  readonly figures: () => Figures;
  readonly speed: StoreSpeed;
  readonly stalledDisks: ReadonlySet<number>;
}

/** The initial state and dependencies of one incarnation. */
export interface ReplicatorBoot {
  readonly node: RaftNode;
  readonly log: LogWriter;
  readonly incarnation: number;
  readonly ReplicatorClass: typeof Replicator;
  readonly code: ModuleScope;
}

export interface ExecuteRequest {
  readonly request: Request;
  readonly reading: Reading;
}

/**
 * Hosts the solution's replicator in one incarnation of a store. It provides the replicator's dependencies, and checks
 * and counts its calls.
 */
export class ReplicatorStore {
  readonly node: RaftNode;
  readonly replicator: Replicator;
  private readonly commands = new CommandQueue();
  private readonly machine = new KeyValueMachine();
  private readonly notes: StateNotes;
  /** For each message, the state that the node had when it produced the message. */
  private readonly bases = new WeakMap<Message, Basis>();
  private persisting = Promise.resolve();
  private applying = Promise.resolve();
  /** The index of the last entry that was passed to `apply`. */
  private lastToApply = 0;
  private shown = '';
  /** Whether the invariant checks have already seen the current state of the node. */
  private isWatched = false;

  constructor(
    private readonly home: ReplicatorHome,
    private readonly interfaces: NodeInterfaces,
    readonly boot: ReplicatorBoot,
  ) {
    this.node = boot.node;
    this.notes = new StateNotes(home.simulation, this.actor);
    this.replicator = new boot.ReplicatorClass(this.host());
  }

  private get actor(): string {
    return actorName(this.interfaces.address);
  }

  /**
   * Starts to deliver ticks and messages. The first tick comes after a random fraction of the interval, so that stores
   * do not tick in lockstep.
   */
  start(): void {
    const { runtime, messages } = this.interfaces;
    messages.onMessage((_, __, message) => this.handle(() => this.node.step(message as Message)));
    runtime.setTimer(runtime.random(this.home.speed.tickMs) + 1, () => this.tick());
    this.handle(() => undefined);
  }

  private tick(): void {
    this.interfaces.runtime.setTimer(this.home.speed.tickMs, () => this.tick());
    this.handle(() => this.node.tick());
  }

  /** Executes a client's command. */
  execute({ request, reading }: ExecuteRequest): Promise<CommandAnswer> {
    const { simulation } = this.home;
    return new Promise((resolve) => {
      const times = { arrived: simulation.now };
      this.handle(() => this.commands.add({ request, reading, times, answer: resolve }));
    });
  }

  /** The index of the last log entry that the state machine has applied. */
  get applied(): number {
    return this.machine.applied;
  }

  get unanswered(): number {
    return this.commands.waiting + this.commands.pending;
  }

  private handle(event: () => void): void {
    event();
    this.changed();
    this.replicator.wake();
    this.changed();
  }

  /** Checks the invariants on the node's current state, and records the state in the trace if it changed. */
  private changed(): void {
    if (!this.interfaces.isAlive()) return;
    const { home, node } = this;
    const { role, term, commit, leader } = node.status();
    if (role !== 'leader') this.commands.refuseWaiting(leader);
    this.commands.noteCommitted(commit, home.simulation.now);
    home.watcher.touch(this.watched());
    this.isWatched = false;
    const { applied } = this.machine;
    const shown = `${role} ${term} ${commit} ${applied} ${leader}`;
    if (shown !== this.shown) home.simulation.record(this.actor, 'status', { role, term, commit, applied, leader });
    this.shown = shown;
    this.notes.show(() => describeState(node.inspect(), actorName));
  }

  private watched(): Watched {
    return { state: this.node.inspect(), incarnation: this.boot.incarnation, isAlive: () => this.interfaces.isAlive() };
  }

  /**
   * Runs the invariant checks on the node's state before a message is sent. A leader may send an entry before it is on
   * disk, and then crash in the same event. The checks must know by then which node created the entry.
   */
  private watchBeforeSending(): void {
    if (!this.isWatched) this.home.watcher.check(this.watched());
    this.isWatched = true;
  }

  /**
   * Creates the object that is passed to the solution's replicator. It exposes only the methods of `ReplicatorHost`,
   * which have no effect after a crash.
   */
  private host(): ReplicatorHost {
    const { node, commands, home } = this;
    const raft = Object.freeze<ReplicatorHost['raft']>({
      hasReady: () => node.hasReady(),
      ready: () => this.ready(),
      advance: (done) => {
        node.advance(done);
        this.changed();
      },
      status: () => node.status(),
    });
    return Object.freeze<ReplicatorHost>({
      raft,
      // After a crash, report no waiting commands, so that the solution's loop over them ends.
      waiting: () => (this.interfaces.isAlive() ? commands.waiting : 0),
      pending: () => commands.pending,
      maxPending: home.speed.maxPending,
      propose: (count) => this.propose(count),
      persist: (changes) => this.persist(changes),
      send: (message) => this.send(message),
      apply: (entries) => this.apply(entries),
      sleep: (milliseconds) => this.interfaces.runtime.sleep(milliseconds),
    });
  }

  private ready(): Ready {
    const ready = this.node.ready();
    for (const message of ready.messages) this.bases.set(message, basisOf(message, this.node.inspect()));
    return ready;
  }

  private propose(count: number): void {
    if (!this.interfaces.isAlive() || this.node.status().role !== 'leader') return;
    const commands = this.commands.take(count);
    if (commands.length === 0) return;
    const { maxPending } = this.home.speed;
    const pending = this.commands.pending + commands.length;
    check(
      pending <= maxPending,
      'memory for commands',
      () =>
        `${this.actor} proposes ${quantity(commands.length, 'command')}. ` +
        `Expected at most ${maxPending} without an answer, its memory, found ${pending}.`,
    );
    const place = this.node.propose(
      encodeCommand({ header: undefined, requests: commands.map(({ request }) => request) }),
    );
    for (const { times } of commands) times.proposed = this.home.simulation.now;
    this.commands.proposed({ ...place, commands });
    this.changed();
  }

  private persist(changes: Pick<Ready, 'entries' | 'hardState'>): Promise<void> {
    const batch = this.interfaces.isAlive() ? this.boot.log.batch(changes) : [];
    if (batch.length === 0) return this.persisting;
    this.home.figures().sync(changes);
    return (this.persisting = this.persisting.then(() => this.write(batch)));
  }

  private async write(batch: Parameters<NodeInterfaces['engine']['write']>[0]): Promise<void> {
    const { engine, runtime } = this.interfaces;
    const { syncMs } = this.home.speed;
    while (this.home.stalledDisks.has(this.interfaces.address)) await runtime.sleep(STALL_POLL_MS);
    const least = syncMs === undefined ? undefined : runtime.sleep(syncMs);
    try {
      await engine.write(batch, { sync: true });
    } catch (error) {
      // Treat the error like an uncaught exception, which crashes the store.
      this.home.simulation.failWith(error);
      await new Promise(() => undefined);
    }
    await least;
  }

  private send(message: Message): void {
    if (!this.interfaces.isAlive()) return;
    const summary = (copy: Message) => raftMessageNote(copy, [], describeCommand);
    const sending = (): void => this.checkSending(message);
    this.interfaces.messages.send(message.to, messageName(message.msgType), message, { summary, sending });
  }

  private checkSending(message: Message): void {
    const { checks, figures } = this.home;
    checkPersisted(message, this.basisOf(message), checks.durable(this.interfaces.address), actorName);
    checks.commitIndex(message, this.node);
    this.watchBeforeSending();
    figures().message(message);
  }

  /**
   * Returns the state that must be durable before `message` is sent.
   *
   * There is one exception. A follower may delay an append response until it has written several `Ready` objects in one
   * batch. If a newer leader overwrites the acknowledged entries within that batch, they never reach the disk, so they
   * are not required here. This is safe: a majority elected the newer leader without these entries, so the old leader
   * cannot commit them.
   */
  private basisOf(message: Message): Basis {
    const present = basisOf(message, this.node.inspect());
    const basis = this.bases.get(message) ?? present;
    return basis.matchTerm === present.matchTerm ? basis : { ...basis, matchTerm: undefined };
  }

  private apply(entries: readonly Entry[]): Promise<void> {
    if (!this.interfaces.isAlive() || entries.length === 0) return this.applying;
    for (const entry of entries) this.home.checks.applied(this.actor, entry, ++this.lastToApply, this.node);
    const own = [...entries];
    return (this.applying = this.applying.then(() => this.applyNow(own)));
  }

  private async applyNow(entries: readonly Entry[]): Promise<void> {
    const { simulation, speed, figures } = this.home;
    const begun = simulation.now;
    const count = entries.reduce((sum, entry) => sum + requestsOf(entry).length, 0);
    await this.interfaces.runtime.sleep(speed.applyCallMs + speed.applyCommandMs * count);
    for (const entry of entries) {
      const commands = this.commands.decide(entry, this.node.status().leader);
      const answers = this.machine.apply(
        entry,
        commands.map(({ reading }) => reading),
      );
      commands.forEach(({ times, answer }, i) => {
        figures().answered({ ...times, applying: begun }, simulation.now);
        answer({ entries: answers[i]! });
      });
    }
    this.changed();
  }
}

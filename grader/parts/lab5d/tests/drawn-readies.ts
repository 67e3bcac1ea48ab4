/**
 * Goal: a replicator follows its rules for every combination of term, vote, entries, commit index and messages in a
 * ready. Method: one store gets random messages from two fake stores. The test decides when a sync ends, so several
 * events end up in the next ready. In a simulated group, events of different kinds rarely share a ready.
 */
import type { RaftNode } from '#cluster/raft-node';
import type { Replicator } from '#labs/lab5d/replicator';
import { indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { HEALED_WITHIN_MS } from '#grader/parts/scenarios/store/simulate-cluster';
import { type Basis, basisOf, checkPersisted } from '#harness/checkers/raft/invariants/persisted-before-sent';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, PADDING_MAX, padding } from '#harness/scenario/padding';
import { describeReady } from '#harness/trace/describe-ready';
import { RaftDisk, type Unpersisted } from '#harness/scenario/raft/raft-disk';
import { leavesGap, misplacesCommand } from '#harness/scenario/replicator/replicator-checks';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { actorName } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import { frozen } from '#harness/simulation/own-data';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeMessage } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import { MemoryRaftStorage } from '#kit/raft/storage';
import type { ReplicatorHost } from '#kit/store/replicator-host';
import type { Entry, Message } from '#kit/wire/raft';

import { FakeStores } from './fake-stores';

const EVENTS = purpose('replicators: events of one store');
const EVENT_COUNT = 120;
const EVENTS_AFTER_LARGE_READY = 20;
const [BURST_RUNS, EVENTS_WITH_BURSTS] = [16, 50];
const SYNC_MS_MAX = 5_500;
const SHORT_SYNC_MS = 0.25;
const TICK_MS = 50;
const SHOWN = 16;

export async function drawnReadies(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, EVENTS);
  const store = new DrawnStore(context, await loadCode(context), draws);
  context.describe = () => store.describe();
  for (const _ of draws.steps('events', EVENT_COUNT)) {
    store.drawEvent();
    await context.simulation.sleep(1);
  }
  await store.finish();
}

/** The same events, but some appends have many entries, and some messages and commands come in bursts. */
export async function drawnBursts(context: ScenarioContext): Promise<void> {
  const size = padding(context, 'entries, messages or commands in a burst', MANY);
  if (size === 0) return;
  // Only one seed of a grade has large bursts, so it needs several runs to meet each kind of ready.
  const runs = Math.max(1, Math.floor((BURST_RUNS * context.setting(PADDING)) / PADDING_MAX));
  for (let run = 1; run <= runs; run++) {
    const draws = new Draws(context, EVENTS, 1 + run);
    const store = new DrawnStore(context, await loadCode(context), draws);
    context.describe = () => store.describe();
    for (const _ of draws.steps('events with bursts', EVENTS_WITH_BURSTS)) {
      store.drawEvent(draws.oneIn(3) ? size : 0);
      await context.simulation.sleep(1);
    }
    await store.finish();
  }
}

/**
 * A sync takes very long. Meanwhile a store that was far behind receives many small appends, a large one, and a vote
 * request, which all end up in one ready.
 */
export async function largeReady(context: ScenarioContext): Promise<void> {
  const entries = padding(context, 'entries');
  if (entries === 0) return;
  const draws = new Draws(context, EVENTS, 1);
  const store = new DrawnStore(context, await loadCode(context), draws);
  context.describe = () => store.describe();
  store.receiveAppends(1, 1);
  await context.simulation.sleep(1);
  store.receiveAppends(padding(context, 'appends', MANY), 1);
  store.receiveAppends(1, entries);
  store.receiveVoteRequest();
  await store.wait(padding(context, 'milliseconds of a sync', SYNC_MS_MAX));
  for (const _ of draws.steps('events after a large ready', EVENTS_AFTER_LARGE_READY)) {
    store.drawEvent();
    await context.simulation.sleep(1);
  }
  await store.finish();
}

/** Store 1 of three, with the solution's Raft node and replicator. Its disk and its state machine are in memory. */
class DrawnStore {
  private readonly node: RaftNode;
  private readonly replicator: Replicator;
  private readonly others: FakeStores;
  private readonly notes: SubjectNotes;
  private readonly disk = new RaftDisk();
  /** The functions that complete the calls of `persist`, oldest first. */
  private readonly syncs: (() => void)[] = [];
  private readonly bases = new WeakMap<Message, Basis>();
  private readonly history: (() => string)[] = [];
  private waiting = 0;
  /** The log index of each command that was proposed and not answered yet. */
  private pending: number[] = [];
  private applied = 0;

  constructor(
    private readonly context: ScenarioContext,
    code: ScriptedCode,
    private readonly draws: Draws,
  ) {
    const { RaftNode: Node } = code.load('#cluster/raft-node');
    const config = { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
    this.node = new Node(config, new MemoryRaftStorage());
    this.others = new FakeStores(this.node, draws);
    this.notes = code.subject('store 1');
    const { Replicator: ReplicatorClass } = code.load('#labs/lab5d/replicator');
    this.replicator = new ReplicatorClass(this.host());
  }

  /** @param burst the number of additional commands, entries or messages that the event brings */
  drawEvent(burst = 0): void {
    const { draws, node, others } = this;
    if (this.syncs.length > 0 && draws.oneIn(3)) return this.syncs.shift()!();
    const { role } = node.status();
    const response = draws.oneIn(4) ? undefined : others.response();
    if (response !== undefined) this.step(response);
    else if (role === 'leader' && !draws.oneIn(4)) {
      this.note(() => (burst === 0 ? 'a command arrives' : `${1 + burst} commands arrive`));
      this.waiting += 1 + burst;
    } else if (role === 'follower' && draws.oneIn(10)) {
      this.note(() => 'the node campaigns');
      node.campaign();
    } else if (role !== 'candidate' || draws.oneIn(3)) this.receiveRequest(burst);
    if (node.status().role !== 'leader') this.waiting = 0;
    this.replicator.wake();
  }

  private receiveRequest(burst: number): void {
    const { draws, others } = this;
    // A stalled link delivers many copies of a message at once, and each gets a response.
    const copies = burst > 0 && draws.oneIn(3) ? burst : 0;
    const message = draws.oneIn(2) ? others.voteRequest() : others.fromLeader(undefined, burst - copies);
    this.step(message);
    if (copies > 0) this.note(() => `${quantity(copies, 'copy', 'copies')} of that message`);
    for (let i = 0; i < copies; i++) this.node.step(message);
  }

  receiveAppends(count: number, entriesPerAppend: number): void {
    for (let left = count; left > 0; left--) {
      this.step(this.others.fromLeader(entriesPerAppend));
      this.replicator.wake();
    }
  }

  receiveVoteRequest(): void {
    this.step(this.others.voteRequest());
    this.replicator.wake();
  }

  /** Lets time pass, in which no sync ends. */
  async wait(milliseconds: number): Promise<void> {
    for (let leftMs = milliseconds; leftMs > 0; leftMs -= TICK_MS) {
      await this.context.simulation.sleep(Math.min(leftMs, TICK_MS));
      this.replicator.wake();
    }
  }

  /** Lets all syncs end. Then the disk must have the whole log, and the state machine all committed entries. */
  async finish(): Promise<void> {
    const { node, disk } = this;
    const isDone = (): boolean => {
      const { commit, lastIndex } = node.status();
      return this.applied >= commit && disk.lastIndex === lastIndex && disk.has(lastIndex, node.termAt(lastIndex)!);
    };
    this.waiting = 0;
    for (let elapsedMs = 0; !isDone() && elapsedMs < HEALED_WITHIN_MS;) {
      // These syncs are short, because a replicator may write a large ready in many small pieces.
      const stepMs = this.syncs.length > 0 ? SHORT_SYNC_MS : TICK_MS;
      for (const complete of this.syncs.splice(0)) complete();
      this.replicator.wake();
      await this.context.simulation.sleep(stepMs);
      elapsedMs += stepMs;
    }
    check(isDone(), 'liveness', () => {
      const { commit, lastIndex } = node.status();
      return (
        `No more events arrive. Expected that store 1 persists its log up to entry ${lastIndex}, and applies it up ` +
        `to entry ${commit}. Its disk ends with entry ${disk.lastIndex} of term ${disk.termAt(disk.lastIndex)}, and ` +
        `it has applied ${quantity(this.applied, 'entry', 'entries')}.`
      );
    });
    const replaced = node.inspect().log.entries.find(({ index, term }) => !disk.has(index, term));
    check(
      replaced === undefined,
      'persisted before sent',
      () =>
        `All syncs have ended. Expected entry ${replaced!.index} of term ${replaced!.term} on the disk of store 1, ` +
        `found term ${disk.termAt(replaced!.index)} there.`,
      alwaysUnsafe,
    );
  }

  describe(): string {
    const lines = this.history.slice(-SHOWN).map((line) => line());
    return `Store 1 runs alone, and stores 2 and 3 are fake. Its last steps:\n${indented(lines.join('\n'))}`;
  }

  private note(line: () => string): void {
    this.history.push(line);
    this.notes.call(line);
  }

  private step(message: Message): void {
    this.note(() => `from store ${message.from}: ${describeMessage(message)}`);
    this.node.step(message);
  }

  private host(): ReplicatorHost {
    const { node } = this;
    return {
      raft: {
        hasReady: () => node.hasReady(),
        ready: () => this.ready(),
        advance: (ready) => node.advance(ready),
        status: () => node.status(),
      },
      waiting: () => this.waiting,
      pending: () => this.pending.length,
      maxPending: EVENT_COUNT,
      propose: (count) => this.propose(Math.min(count, this.waiting)),
      persist: (changes) => this.persist(changes),
      send: (message) => this.send(message),
      apply: async (entries) => this.apply(entries),
      sleep: (milliseconds) => this.context.simulation.sleep(milliseconds),
    };
  }

  private ready(): Ready {
    const ready = this.node.ready();
    // The node keeps these objects. The lists and the messages are the replicator's own.
    for (const entry of [...ready.entries, ...ready.committedEntries]) frozen(entry);
    frozen(ready.hardState);
    for (const message of ready.messages) this.bases.set(message, basisOf(message, this.node.inspect()));
    this.note(() => `ready: ${describeReady(ready)}`);
    return ready;
  }

  private propose(count: number): void {
    if (count <= 0) return;
    const { index } = this.node.propose(bytesOf('command'));
    this.waiting -= count;
    for (let i = 0; i < count; i++) this.pending.push(index);
    check(
      this.pending.length <= EVENT_COUNT,
      'memory for commands',
      () => `Store 1 has memory for ${EVENT_COUNT} pending commands, but has proposed ${this.pending.length}.`,
    );
  }

  private persist(changes: Unpersisted): Promise<void> {
    const [entries, hardState] = [[...changes.entries], changes.hardState && { ...changes.hardState }];
    const what = (): string =>
      `${quantity(entries.length, 'entry', 'entries')} and ` +
      `${hardState === undefined ? 'no hard state' : `term ${hardState.term}, vote ${hardState.vote}`}`;
    this.note(() => `persist: ${what()}`);
    return new Promise((resolve) =>
      this.syncs.push(() => {
        const { lastIndex } = this.disk;
        const first = Math.min(entries[0]?.index ?? 0, lastIndex + 1);
        check(
          entries.every(({ index }, i) => index === first + i),
          'persisted before sent',
          () =>
            `The disk of store 1 ends with entry ${lastIndex}, and persist got ` +
            `${printIndexes(entries)}. Expected a log without gaps, with each index once.`,
          () => ({ unsafe: leavesGap(lastIndex, entries) }),
        );
        this.disk.persist({ entries, hardState });
        this.note(() => `the sync of ${what()} ends`);
        resolve();
      }),
    );
  }

  private send(message: Message): void {
    this.note(() => `send to store ${message.to}: ${describeMessage(message)}`);
    // Entries that a later leader has replaced since this append response was created need not be on the disk.
    const present = basisOf(message, this.node.inspect());
    const basis = this.bases.get(message) ?? present;
    const isReplaced = basis.matchTerm !== present.matchTerm;
    checkPersisted(message, isReplaced ? { ...basis, matchTerm: undefined } : basis, this.disk, actorName);
    check(
      message.commit === 0 || this.isOnMajority(message.commit, this.node.termAt(message.commit)!),
      'commit index of a message',
      () => `Store 1 sends the commit index ${message.commit}. Expected this entry on the disks of a majority.`,
      alwaysUnsafe,
    );
    this.others.receive(message);
  }

  private apply(entries: readonly Entry[]): void {
    if (entries.length > 0) this.note(() => `apply: ${printIndexes(entries)}`);
    for (const { index, term } of entries) {
      check(
        index === ++this.applied,
        'order of applying',
        () =>
          `Store 1 applies entry ${index}. Expected entry ${this.applied}: each entry once, in the order of the log.`,
        () => ({ unsafe: misplacesCommand(this.node.inspect().log.entries, index, this.applied) }),
      );
      check(
        this.isOnMajority(index, term),
        'committed before applied',
        () => `Store 1 applies entry ${index} of term ${term}. Expected the entry on the disks of a majority.`,
        alwaysUnsafe,
      );
    }
    this.pending = this.pending.filter((index) => index > this.applied);
  }

  private isOnMajority(index: number, term: number): boolean {
    return this.others.copiesOf(index, term) + Number(this.disk.has(index, term)) >= 2;
  }
}

/** Formats the indexes of entries, with a range for each run: `entry 3`, or `the entries 3 to 9, 12`. */
function printIndexes(entries: readonly Entry[]): string {
  const runs: { first: number; last: number }[] = [];
  for (const { index } of entries) {
    const run = runs.at(-1);
    if (run?.last === index - 1) run.last = index;
    else runs.push({ first: index, last: index });
  }
  const texts = runs.map(({ first, last }) => (first === last ? `${first}` : `${first} to ${last}`));
  return `${entries.length === 1 ? 'entry' : 'the entries'} ${texts.join(', ')}`;
}

/** The host of a `RaftNode` in an instructor's own lab. A solution gets this module for `kit/raft/start-raft`. */
import { textOf } from '#kit/bytes';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';
import type { Raft, RaftService } from '#kit/raft/start-raft';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

import { DiskLog, type LogRecord } from './lab-raft/disk-log';
import { observe } from './lab-raft/observer';
import {
  PREFIX,
  type PlainSnapshot,
  decodeMessage,
  decodeSnapshot,
  encodeCommand,
  encodeMessage,
  toJson,
} from './lab-raft/plain-data';
import { RaftNode } from './raft-node';

/** These give the paper's election timeouts. An idle group of three has about 20,000 events in the longest run. */
const TICK_MS = 15;
const SETTINGS = { electionTicks: 10, heartbeatTicks: 2 };

/** A run has few commands, so with a realistic interval it would have no snapshot. */
const DEFAULT_EVERY_ENTRIES = 20;

type Snapshots = NonNullable<RaftService<unknown, TypedMessage, unknown>['snapshots']>;

export async function startRaft(node: Node, service: RaftService<unknown, TypedMessage>): Promise<Raft<unknown>> {
  if (service.snapshots !== undefined) checkSnapshots(service.snapshots);
  observe(node, { call: 'start', group: node.group.join(), prefix: PREFIX });
  const log = new DiskLog(node.disk, await node.disk.entries<LogRecord>());
  const host = new LabRaftHost(node, service, log);
  host.start();
  return { propose: (command) => host.propose(command), status: () => host.status() };
}

/** The id of a member is its position in the group, from 1 on. */
class LabRaftHost {
  private readonly raft: RaftNode;
  private readonly members: readonly number[];
  /** The last entry that the state of the service includes. Raft's applied index is ahead while a snapshot waits. */
  private applied = { index: 0, term: 0 };
  private isHandlingReadies = false;
  /** The status that the observer knows. */
  private observed: ReturnType<Raft<unknown>['status']>;

  constructor(
    private readonly node: Node,
    private readonly service: RaftService<unknown, TypedMessage>,
    private readonly log: DiskLog,
  ) {
    this.members = node.group.map((name) => this.idOf(name));
    const config = {
      ...SETTINGS,
      sendsSnapshots: service.snapshots !== undefined,
      id: this.idOf(node.name),
      members: this.members,
      random: (bound: number) => node.runtime.random(bound),
    };
    this.raft = new RaftNode(config, log.replay());
    this.observed = this.status();
  }

  /** The snapshot and messages wait for the first tick, so that the caller has its `Raft` before any callback. */
  start(): void {
    const { node } = this;
    node.onDescribe(() => {
      const { role, term } = this.status();
      return { role, term };
    });
    node.runtime.setTimer(1 + node.runtime.random(TICK_MS), () => {
      if (this.log.snapshot !== undefined) this.restore(this.log.snapshot);
      node.onMessage((from, message) => this.receive(from, message));
      this.tick();
    });
  }

  propose(command: unknown): ReturnType<Raft<unknown>['propose']> {
    const data = encodeCommand(command);
    if (this.status().role !== 'leader') return undefined;
    const { index, term } = this.raft.propose(data);
    observe(this.node, { call: 'propose', index, term, json: textOf(data) });
    this.node.runtime.setTimer(0, () => this.settle());
    return { index, term };
  }

  status(): ReturnType<Raft<unknown>['status']> {
    const { role, term, leader } = this.raft.inspect();
    return { role, term, leader: this.node.group[leader - 1] };
  }

  private idOf(name: string): number {
    return this.node.group.indexOf(name) + 1;
  }

  private tick(): void {
    this.node.runtime.setTimer(TICK_MS, () => this.tick());
    this.raft.tick();
    this.settle();
  }

  private receive(from: string, message: TypedMessage): void | Promise<void> {
    if (!message.type.startsWith(PREFIX)) return this.service.onMessage?.(from, message);
    this.raft.step(
      decodeMessage(message, { from: this.idOf(from), to: this.idOf(this.node.name), members: this.members }),
    );
    this.settle();
  }

  private observeStatus(): void {
    const [before, { role, term, leader }] = [this.observed, (this.observed = this.status())];
    if (role === before.role && term === before.term && leader === before.leader) return;
    observe(this.node, { call: role === 'leader' ? 'lead' : 'follow', term });
  }

  private settle(): void {
    this.observeStatus();
    if (this.isHandlingReadies) return;
    // A timer throws the error, because a rejected promise would be reported as a missing `await` of the solution.
    this.handleReadies().catch((error: unknown) =>
      this.node.runtime.setTimer(0, () => {
        throw error;
      }),
    );
  }

  /** Ticks, messages and proposals continue during a write. */
  private async handleReadies(): Promise<void> {
    this.isHandlingReadies = true;
    while (this.raft.hasReady()) {
      const ready = this.raft.ready();
      const { hardState, entries, snapshot } = ready;
      if (hardState !== undefined || entries.length > 0 || snapshot !== undefined) await this.log.persist(ready);
      for (const message of ready.messages) this.send(message);
      if (snapshot !== undefined) this.restore(decodeSnapshot(snapshot));
      // This copies the entries, because a solution's Raft may return its log itself, which grows if `apply` proposes.
      for (const entry of ready.committedEntries.slice()) this.apply(entry);
      this.raft.advance(ready);
      if (this.isSnapshotDue()) await this.compact();
    }
    this.isHandlingReadies = false;
  }

  /** lab2c announces a snapshot at the applied index. The one on the disk may be older, so the service saves again. */
  private send(message: Message): void {
    const snapshot = message.msgType === MessageType.MsgSnapshot ? this.save() : undefined;
    this.node.send(this.node.group[message.to - 1]!, encodeMessage(message, snapshot));
  }

  private isSnapshotDue(): boolean {
    if (this.service.snapshots === undefined) return false;
    const { everyEntries = DEFAULT_EVERY_ENTRIES } = this.service.snapshots;
    return this.applied.index - (this.log.snapshot?.index ?? 0) >= everyEntries;
  }

  private async compact(): Promise<void> {
    const snapshot = this.save();
    await this.log.compact(snapshot);
    this.raft.compact(snapshot.index);
  }

  private apply({ data, index, term }: Entry): void {
    this.applied = { index, term };
    // The first entry of a leader has no command.
    if (data.length === 0) return;

    // The entry holds the JSON that `encodeCommand` wrote, so the note needs no second serialization. The same text
    // serves the note and the service, and notes are not hashed, so a run is the same whether or not events are kept.
    const json = textOf(data);
    observe(this.node, { call: 'apply', index, term, json });
    this.service.apply(JSON.parse(json), { index, term });
    observe(this.node, { call: 'return' });
  }

  private save(): PlainSnapshot {
    const { index, term } = this.applied;
    const json = toJson('the result of snapshots.save', this.snapshots().save());
    observe(this.node, { call: 'save', index, term, json });
    return { index, term, state: JSON.parse(json) };
  }

  private restore({ index, term, state }: PlainSnapshot): void {
    this.applied = { index, term };
    observe(this.node, { call: 'restore', index, term, json: JSON.stringify(state) });
    this.snapshots().restore(state);
    observe(this.node, { call: 'return' });
  }

  private snapshots(): Snapshots {
    return (
      this.service.snapshots ??
      refuse(`${this.node.name} has a snapshot. Pass snapshots to startRaft in each start of each node of its group`)
    );
  }
}

/** A solution runs without a type check. */
function checkSnapshots(snapshots: Snapshots): void {
  if (typeof snapshots !== 'object' || snapshots === null) refuse('snapshots must be an object with save and restore');
  const { save, restore, everyEntries = DEFAULT_EVERY_ENTRIES, ...others } = snapshots;
  for (const key of Object.keys(others))
    refuse(`unknown key '${key}' in snapshots. Available keys: save, restore, everyEntries`);
  for (const [name, value] of Object.entries({ save, restore }))
    if (typeof value !== 'function') refuse(`snapshots.${name} must be a function`);
  if (!Number.isSafeInteger(everyEntries) || everyEntries < 1)
    refuse('snapshots.everyEntries must be a whole number from 1');
}

function refuse(message: string): never {
  throw new TypeKVError('InvalidArgument', message);
}

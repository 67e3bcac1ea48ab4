/** The host of a `RaftNode` in an instructor's own lab. A solution gets this module for `kit/raft/start-raft`. */
import { bytesOf, textOf } from '#kit/bytes';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';
import { makeEntry, makeMessage, messageName } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import type { Raft, RaftService } from '#kit/raft/start-raft';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, type HardState, type Message, MessageType } from '#kit/wire/raft';

import { exactJson } from './exact-json';
import { RaftNode } from './raft-node';

/** These give the paper's election timeouts. An idle group of three has about 20,000 events in the longest run. */
const TICK_MS = 15;
const SETTINGS = { electionTicks: 10, heartbeatTicks: 2, sendsSnapshots: false };

/** Begins the types of Raft's messages, and its keys on the disk. */
const PREFIX = 'raft ';

/** An entry as the disk stores it and reports show it. The first entry of a leader has no command. */
interface PlainEntry {
  readonly index: number;
  readonly term: number;
  readonly command?: unknown;
}

/** What one ready persists. It is one value, because the disk has no batches. */
interface LogRecord {
  readonly hardState: HardState | undefined;
  readonly entries: readonly PlainEntry[];
}

type PlainMessage = TypedMessage & { readonly entries?: readonly PlainEntry[] };

export async function startRaft(node: Node, service: RaftService<unknown, TypedMessage>): Promise<Raft<unknown>> {
  const records = (await node.disk.entries<LogRecord>()).filter(([key]) => key.startsWith(PREFIX));
  const storage = new MemoryRaftStorage();
  for (const [, { hardState, entries }] of records) {
    if (hardState !== undefined) storage.setHardState(hardState);
    storage.append(entries.map(encodeEntry));
  }
  const host = new LabRaftHost(node, service, storage, records.length);
  host.start();
  return { propose: (command) => host.propose(command), status: () => host.status() };
}

/** The id of a member is its position in the group, from 1 on. */
class LabRaftHost {
  private readonly raft: RaftNode;
  private isHandlingReadies = false;

  constructor(
    private readonly node: Node,
    private readonly service: RaftService<unknown, TypedMessage>,
    storage: MemoryRaftStorage,
    private recordCount: number,
  ) {
    const [id, members] = [this.idOf(node.name), node.group.map((name) => this.idOf(name))];
    this.raft = new RaftNode({ ...SETTINGS, id, members, random: (bound) => node.runtime.random(bound) }, storage);
  }

  /** Messages wait for the first tick, so that the caller has its `Raft` before the service is called. */
  start(): void {
    const { node } = this;
    node.onDescribe(() => {
      const { role, term } = this.status();
      return { role, term };
    });
    node.runtime.setTimer(1 + node.runtime.random(TICK_MS), () => {
      node.onMessage((from, message) => this.receive(from, message));
      this.tick();
    });
  }

  propose(command: unknown): ReturnType<Raft<unknown>['propose']> {
    const data = encodeCommand(command);
    if (this.status().role !== 'leader') return undefined;
    const { index, term } = this.raft.propose(data);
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
    this.raft.step(decodeMessage(message, this.idOf(from), this.idOf(this.node.name)));
    this.settle();
  }

  private settle(): void {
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
      if (ready.hardState !== undefined || ready.entries.length > 0) await this.persist(ready);
      for (const message of ready.messages) this.node.send(this.node.group[message.to - 1]!, encodeMessage(message));
      for (const { command, index, term } of ready.committedEntries.map(decodeEntry))
        if (command !== undefined) this.service.apply(command, { index, term });
      this.raft.advance(ready);
    }
    this.isHandlingReadies = false;
  }

  private persist({ hardState, entries }: Ready): Promise<void> {
    const record: LogRecord = { hardState: hardState && { ...hardState }, entries: entries.map(decodeEntry) };
    // The zeros keep the keys in the order of the writes.
    return this.node.disk.put(PREFIX + String(++this.recordCount).padStart(6, '0'), record);
  }
}

function encodeCommand(command: unknown): Uint8Array {
  const refuse = (): never => {
    throw new TypeKVError(
      'InvalidArgument',
      'a command must be JSON. Use only objects, arrays, texts, finite numbers, booleans and null',
    );
  };
  return bytesOf(exactJson(command, refuse));
}

function encodeEntry({ term, index, command }: PlainEntry): Entry {
  return makeEntry(term, index, command === undefined ? undefined : encodeCommand(command));
}

function decodeEntry({ index, term, data }: Entry): PlainEntry {
  return data.length === 0 ? { index, term } : { index, term, command: JSON.parse(textOf(data)) };
}

/** Fields with their default values are left out, so that reports show only the others. */
function encodeMessage({ msgType, term, index, logTerm, commit, reject, entries }: Message): PlainMessage {
  const fields = Object.entries({ term, index, logTerm, commit, reject }).filter(([, value]) => Boolean(value));
  return {
    type: PREFIX + messageName(msgType),
    ...Object.fromEntries(fields),
    ...(entries.length > 0 && { entries: entries.map(decodeEntry) }),
  };
}

function decodeMessage({ type, entries = [], ...fields }: PlainMessage, from: number, to: number): Message {
  const types = Object.values(MessageType).filter((value) => typeof value === 'number');
  const msgType = types.find((each) => PREFIX + messageName(each) === type);
  if (msgType === undefined)
    throw new TypeKVError('InvalidArgument', `'${type}' is no message of Raft, so it cannot begin with '${PREFIX}'`);
  return makeMessage(msgType, to, { ...fields, from, entries: entries.map(encodeEntry) });
}

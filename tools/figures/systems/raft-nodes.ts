import type { RaftNode } from '#cluster/raft-node';
import { type ActorState, type Cell, type StoryMessage, termTint } from '#harness/report/story/story';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { bytesOf, textOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { makeEntry, messageName } from '#kit/raft/message';
import type { RaftStatus } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

import type { Stage } from '../stage';

export interface RaftNodesOptions {
  /** The ids of the nodes are 1, 2, … */
  readonly size: number;
  /** What the boxes are called. Default: `Node`. */
  readonly noun?: string;
  /** What a node has on its disk at the start: its term, the terms of its entries, and its commit index. */
  readonly initial?: (id: number) => {
    readonly term: number;
    readonly log: readonly number[];
    readonly commit: number;
  };
  readonly config?: (id: number) => Partial<RaftConfig>;
  /** Changes the cell of an entry, or hides it. Default: `2@1` with its data, dashed until it is committed. */
  readonly cell?: (cell: Cell, entry: Entry, status: RaftStatus) => Cell | undefined;
  /** Changes the box of a node. Default: its role, term and log. */
  readonly box?: (state: ActorState, node: RaftNode) => ActorState;
  /** The label of a message, if it is not that of `labelMessage`. */
  readonly label?: (message: Message) => string | undefined;
}

type Filter = (message: Message) => boolean;

/** A group that never stops sending is an error of the scene. */
const ROUNDS_MAX = 10_000;

/** Raft nodes of the reference, where nothing happens by itself: the scene ticks them, and delivers each message. */
export class RaftNodes {
  inFlight: Message[] = [];
  private readonly drivers = new Map<number, RaftDriver>();
  /** Why a node receives nothing: `cut off`, `dead`. */
  private readonly absent = new Map<number, string>();

  constructor(
    private readonly stage: Stage,
    private readonly options: RaftNodesOptions,
  ) {
    for (const id of this.ids) {
      const { term, log, commit } = options.initial?.(id) ?? { term: 0, log: [], commit: 0 };
      const storage = new MemoryRaftStorage();
      storage.append(log.map((entryTerm, i) => makeEntry(entryTerm, i + 1)));
      storage.setHardState({ term, vote: 0, commit });
      this.start(id, new RaftDisk(storage));
      stage.machine(this.name(id), () => this.box(id));
    }
  }

  get ids(): number[] {
    return Array.from({ length: this.options.size }, (_, i) => i + 1);
  }

  name(id: number): string {
    return `${this.options.noun ?? 'Node'} ${id}`;
  }

  driver(id: number): RaftDriver {
    return this.drivers.get(id)!;
  }

  status(id: number): RaftStatus {
    return this.driver(id).status;
  }

  /** Starts a node from its disk. By default, a node with a higher id has a longer election timeout. */
  start(id: number, disk = this.driver(id).disk): void {
    const defaults = { members: this.ids, electionTicks: 10, heartbeatTicks: 1, random: (bound: number) => id % bound };
    const { RaftNode: Node } = this.stage.code.load('#cluster/raft-node');
    this.drivers.set(id, new RaftDriver(Node, { id, ...defaults, ...this.options.config?.(id) }, disk));
    this.connect(id);
    this.act(id, () => undefined);
  }

  /** Calls a node, and handles its readies: it persists, applies, and puts its messages in flight. */
  act<Result>(id: number, action: (node: RaftNode) => Result): Result {
    const driver = this.driver(id);
    const result = action(driver.node);
    this.inFlight.push(...driver.settle().flatMap(({ messages }) => messages));
    return result;
  }

  campaign(id: number): void {
    this.act(id, (node) => node.campaign());
  }

  propose(id: number, data: string): { index: number; term: number } {
    return this.act(id, (node) => node.propose(bytesOf(data)));
  }

  tick(id: number, times = 1): void {
    for (let i = 0; i < times; i++) this.act(id, (node) => node.tick());
  }

  /** From now on, the messages from and to this node are lost. @param standing what its box says */
  cutOff(id: number, standing = 'cut off'): void {
    this.absent.set(id, standing);
  }

  connect(id: number): void {
    this.absent.delete(id);
  }

  /** Delivers the chosen messages that are in flight now. The responses stay in flight. */
  deliver(isChosen: Filter = () => true): void {
    for (const message of this.take(isChosen)) {
      const isLost = this.absent.has(message.from) || this.absent.has(message.to);
      this.note(message, isLost ? 'lost' : fateOf(message));
      if (!isLost) this.act(message.to, (node) => node.step(message));
    }
  }

  /** Delivers the chosen messages, and the chosen responses to them, until there are none. */
  settle(isChosen: Filter = () => true): void {
    for (let round = 0; this.inFlight.some(isChosen); round++) {
      this.stage.check(round < ROUNDS_MAX, 'the nodes stop sending');
      this.deliver(isChosen);
    }
  }

  /** Loses the chosen messages. */
  drop(isChosen: Filter = () => true): void {
    for (const message of this.take(isChosen)) this.note(message, 'lost');
  }

  private take(isChosen: Filter): Message[] {
    const taken = this.inFlight.filter(isChosen);
    this.inFlight = this.inFlight.filter((message) => !taken.includes(message));
    return taken;
  }

  private note(message: Message, is: StoryMessage['is']): void {
    const label = this.options.label?.(message) ?? labelMessage(message);
    this.stage.message(this.name(message.from), this.name(message.to), label, is);
  }

  private box(id: number): ActorState {
    const { node, status } = this.driver(id);
    const { snapshotIndex, entries } = node.inspect().log;
    const { cell = (same) => same, box = (same) => same } = this.options;
    const snapshot =
      snapshotIndex === 0 ? [] : [{ text: 'snapshot', note: `up to ${snapshotIndex}`, index: snapshotIndex }];
    const log = [...snapshot, ...entries.flatMap((entry) => cell(entryCell(entry, status), entry, status) ?? [])];
    const standing = this.absent.get(id) ?? status.role;
    return box({ standing, isOff: this.absent.has(id), detail: `term ${status.term}`, rows: { log } }, node);
  }
}

function entryCell(entry: Entry, { commit }: RaftStatus): Cell {
  const { index, term, data, entryType } = entry;
  const note = data.length > 0 && !entryType ? textOf(data) : undefined;
  return {
    text: nameEntry(entry),
    note,
    index,
    tint: termTint(term),
    is: index > commit ? 'pending' : undefined,
  };
}

function nameEntry({ index, term }: Entry): string {
  return `${index}@${term}`;
}

export function isVote({ msgType }: Message): boolean {
  return msgType === MessageType.MsgRequestVote || msgType === MessageType.MsgRequestVoteResponse;
}

/** Chooses the messages among these nodes. */
export function among(...ids: readonly number[]): Filter {
  return ({ from, to }) => ids.includes(from) && ids.includes(to);
}

/** A short label for a message of Raft: `append 2@2`, `vote: yes`. */
export function labelMessage(message: Message, describe: (entry: Entry) => string = nameEntry): string {
  const { msgType, entries, reject, index, commit, snapshot } = message;
  switch (msgType) {
    case MessageType.MsgRequestVote:
      return 'vote for me';
    case MessageType.MsgRequestVoteResponse:
      return `vote: ${reject ? 'no' : 'yes'}`;
    case MessageType.MsgPreVoteResp:
      return `pre-vote: ${reject ? 'no' : 'yes'}`;
    case MessageType.MsgAppend:
      return entries.length === 0 ? `commit ${commit}` : `append ${entries.map(describe).join(', ')}`;
    case MessageType.MsgAppendResponse:
      return reject ? 'no match' : `match ${index}`;
    case MessageType.MsgSnapshot:
      return `snapshot up to ${snapshot!.metadata!.index}`;
    default:
      return messageName(msgType);
  }
}

/** Whether a message is a response that accepts or refuses. */
export function fateOf({ msgType, reject }: Message): StoryMessage['is'] {
  if (reject) return 'refused';
  return messageName(msgType).endsWith('response') ? 'ok' : undefined;
}

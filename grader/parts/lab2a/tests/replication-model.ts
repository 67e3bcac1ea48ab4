import { ascending } from '#kit/raft/conf-state';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

import { LogModel } from './log-model';
import { NO_ENTRY } from './log-settings';
import { printPositions } from './read-log';

/**
 * A model of the leader of a term: figure 2, "Rules for Servers", and section 5.4.2. Its first entry is already in the
 * log.
 */
export class LeaderModel {
  readonly term: number;
  commit: number;
  /** The number of heartbeats to each follower that has been a member since the election. */
  readonly heartbeats: Map<number, number>;
  /** The highest index that each follower has acknowledged. */
  private readonly matches: Map<number, number>;

  constructor(
    readonly id: number,
    public members: readonly number[],
    readonly log: Entry[],
    readonly origin = NO_ENTRY,
  ) {
    this.commit = origin.index;
    this.term = log.at(-1)!.term;
    const followers = members.filter((member) => member !== id);
    this.matches = new Map(followers.map((member) => [member, 0]));
    this.heartbeats = new Map(followers.map((member) => [member, 0]));
  }

  get lastIndex(): number {
    return this.origin.index + this.log.length;
  }

  termAt(index: number): number | undefined {
    return index === this.origin.index ? this.origin.term : this.log[index - this.origin.index - 1]?.term;
  }

  matchOf(follower: number): number {
    return this.matches.get(follower) ?? 0;
  }

  receive({ msgType, from, reject, index }: Message): void {
    if (msgType !== MessageType.MsgAppendResponse || reject || !this.matches.has(from)) return;
    this.matches.set(from, Math.max(this.matchOf(from), index));
    this.maybeCommit();
  }

  /** Adds a follower, or removes it if it is a member. */
  toggleMember(follower: number): void {
    if (this.matches.has(follower)) this.matches.delete(follower);
    else this.matches.set(follower, 0);
    this.heartbeats.delete(follower);
    this.members = ascending([this.id, ...this.matches.keys()]);
    this.maybeCommit();
  }

  private maybeCommit(): void {
    for (const candidate of [this.lastIndex, ...this.matches.values()]) {
      if (this.termAt(candidate) === this.term && this.isOnMajority(candidate))
        this.commit = Math.max(this.commit, candidate);
    }
  }

  /** Whether a later leader could lack the entry at `index`. None can if all members have it. */
  mayBeLost(index: number): boolean {
    return index > this.commit && [...this.matches.values()].some((match) => match < index);
  }

  private isOnMajority(index: number): boolean {
    const copies = 1 + [...this.matches.values()].filter((match) => match >= index).length;
    return 2 * copies > this.matches.size + 1;
  }

  countHeartbeats(sent: readonly Message[]): void {
    for (const { msgType, to } of sent) {
      if (msgType === MessageType.MsgHeartbeat && this.heartbeats.has(to))
        this.heartbeats.set(to, this.heartbeats.get(to)! + 1);
    }
  }

  /** Formats the match indexes: `node 2: 4, node 3: 0`. */
  describe(): string {
    return [...this.matches].map(([member, match]) => `node ${member}: ${match}`).join(', ');
  }
}

/** What a test expects of a follower's response. A rejection has no `index` here, because several hints are correct. */
export type Response = Pick<Message, 'msgType' | 'reject'> & { readonly index?: number };

export function summarizeResponse({ msgType, reject, index }: Message): Response {
  return msgType === MessageType.MsgAppendResponse && !reject ? { msgType, reject, index } : { msgType, reject };
}

export function describeResponse({ msgType, reject, index }: Response): string {
  if (msgType === MessageType.MsgHeartbeatResponse) return 'a heartbeat response';
  if (msgType !== MessageType.MsgAppendResponse) return `a message of type ${MessageType[msgType]}`;
  return reject ? 'a refusal' : `a match up to ${index}`;
}

/** A model of a follower: AppendEntries in figure 2 of the Raft paper, with the responses of the lesson. */
export class FollowerModel {
  private readonly log: LogModel;
  private entriesBefore: readonly Entry[] = [];
  /** Whether the last message showed that the follower's last entry conflicts with the leader's log. */
  private isLastInConflict = false;

  constructor(log: readonly Entry[], origin = NO_ENTRY) {
    this.log = new LogModel(origin);
    this.log.append(log);
  }

  /** The follower's log before the last message, for failure messages: `1@1 2@1 3@4`. */
  get before(): string {
    return this.entriesBefore.length === 0 ? 'empty' : printPositions(this.entriesBefore);
  }

  /** Its entries after `origin`. */
  get entries(): readonly Entry[] {
    return this.log.whole;
  }

  get commit(): number {
    return this.log.committed;
  }

  get terms(): number[] {
    return this.entries.map(({ term }) => term);
  }

  get lastIndex(): number {
    return this.log.lastIndex;
  }

  compact(index: number): void {
    this.log.snapshotIndex = index;
  }

  /** @returns a description of the expected response */
  receive(message: Message): string {
    return describeResponse(this.respond(message));
  }

  /**
   * A follower has a choice if an append begins before its commit index: it may acknowledge that index, and then skip
   * the append.
   * @param acknowledged the index in the real follower's response, which shows its choice
   */
  respond(message: Message, acknowledged?: number): Response {
    this.entriesBefore = this.entries.slice();
    this.isLastInConflict = false;
    if (message.msgType !== MessageType.MsgAppend) {
      this.log.commitTo(message.commit);
      return { msgType: MessageType.MsgHeartbeatResponse, reject: false };
    }
    const skips = message.index < this.commit && acknowledged === this.commit;
    const index = skips ? this.commit : this.append(message);
    return {
      msgType: MessageType.MsgAppendResponse,
      reject: index === undefined,
      ...(index !== undefined && { index }),
    };
  }

  /** @returns the index up to which the append proves a match; `undefined` if it is rejected */
  private append({ index, logTerm, entries, commit }: Message): number | undefined {
    const proven = this.log.maybeAppend(index, logTerm, entries);
    if (proven === undefined) this.isLastInConflict = index === this.lastIndex;
    else this.log.commitTo(Math.min(commit, proven));
    return proven;
  }

  /**
   * Removes the conflicting last entry from the model if the real follower has removed it. A follower may do so as soon
   * as it knows of the conflict.
   */
  mayHaveRemovedConflict(lastIndex: number): void {
    if (this.isLastInConflict && lastIndex === this.lastIndex - 1) this.log.whole.pop();
  }
}

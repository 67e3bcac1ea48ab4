import { returnsReady } from '#harness/trace/describe-ready';
import { frozen, share } from '#harness/simulation/own-data';
import { TypeKVError } from '#kit/errors';
import { makeEntry, makeMessage } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import type { RaftStatus, Role } from '#kit/raft/state';
import type { PeerRaft } from '#kit/store/store-peer';
import { type Entry, type EntryType, type HardState, type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import { type ResultNote, callsFake, returns, throws } from '#harness/trace/facts';

/**
 * A Raft node without elections: the test calls the methods that change its log. Its readies equal those of a real
 * node.
 */
export class FakeRaft implements PeerRaft {
  role: Role = 'leader';
  term = 1;
  vote: number;
  leader: number;
  /** If true, proposals fail, as on a leader that is transferring its leadership. */
  isTransferring = false;
  /** If true, a refusal throws the same error as the last one, because a new stack takes long to capture. */
  isRepeating = false;
  /** The number of commands that were proposed. */
  proposed = 0;
  /** All messages that were queued, in order. */
  readonly queued: Message[] = [];
  /** Receives a note of each call of the solution that has an effect. Only a report calls a function. */
  onCall: (note: string | ResultNote | (() => ResultNote)) => void = () => undefined;
  /** Is called at each call of `advance`. */
  onAdvance: (done: Ready) => void = () => undefined;
  private lastRefusal: TypeKVError | undefined;
  private log: Entry[] = [];
  /** The index before the first entry of `log`. */
  private start = 0;
  private handedOut = 0;
  private committed = 0;
  private applied = 0;
  private messages: Message[] = [];
  private snapshot: Snapshot | undefined;
  private handedOutHardState: HardState = { term: 0, vote: 0, commit: 0 };

  constructor(
    readonly id: number,
    public members: readonly number[],
  ) {
    this.leader = this.vote = id;
  }

  /** Lets the empty log begin after this index instead of 0. */
  startAfter(index: number): void {
    this.start = this.handedOut = this.committed = this.applied = index;
  }

  private get lastIndex(): number {
    return this.start + this.log.length;
  }

  /** Appends a command as the leader's next entry. */
  propose(data: Uint8Array): { index: number; term: number } {
    if (this.role !== 'leader' || this.isTransferring) {
      const why = this.isTransferring ? 'this leader transfers its leadership' : 'this node is not the leader';
      this.onCall(callsFake('raft.propose', { gave: throws(`NotLeader: ${why}`) }));
      throw this.refusal('NotLeader', why);
    }
    this.proposed++;
    const entry = this.append(data);
    this.onCall(callsFake('raft.propose', { gave: returns(`${entry.index}@${entry.term}`) }));
    return entry;
  }

  protected refusal(code: TypeKVError['code'], why: string): TypeKVError {
    if (!this.isRepeating || this.lastRefusal?.message !== why) this.lastRefusal = new TypeKVError(code, why);
    return this.lastRefusal;
  }

  /** Appends an entry in the current term. Without data, it is the no-op that begins a leader's term. */
  append(data?: Uint8Array, entryType?: EntryType): { index: number; term: number } {
    const entry = makeEntry(this.term, this.lastIndex + 1, data, entryType);
    this.log.push(entry);
    return entry;
  }

  /**
   * Follows another node as the leader of `term`. `entries` overwrite the log, starting at the index of the first one.
   */
  follow(leader: number, term: number, entries: readonly Entry[] = []): void {
    Object.assign(this, { role: 'follower', leader, term, vote: term === this.term ? this.vote : 0 });
    const [first] = entries;
    if (first === undefined) return;
    this.log = [...this.log.slice(0, first.index - 1 - this.start), ...entries];
    this.handedOut = Math.min(this.handedOut, first.index - 1);
  }

  /**
   * Simulates receiving a leader's snapshot, which replaces the log up to `last`. Entries without data are placeholders
   * for the discarded ones.
   */
  restore(
    leader: number,
    term: number,
    last: { readonly index: number; readonly term: number },
    data: Uint8Array = new Uint8Array(0),
  ): void {
    this.follow(leader, term);
    this.log = Array.from({ length: last.index - this.start }, (_, i) => makeEntry(last.term, this.start + i + 1));
    this.handedOut = this.committed = this.applied = last.index;
    this.snapshot = { data, metadata: { ...last, confState: { nodes: [...this.members] } } };
  }

  /** Resets this node to the log and hard state that a restarted store has read from its disk. */
  restart(
    entries: readonly Entry[],
    { hardState, applied }: { readonly hardState: HardState; readonly applied: number },
  ): void {
    const { term, vote } = hardState;
    this.follow(0, term);
    Object.assign(this, { vote, log: [...entries], handedOut: entries.length });
    this.committed = this.applied = applied;
    this.handedOutHardState = this.hardState;
  }

  /** This node becomes leader of `term` and appends an entry without data. */
  lead(term: number): void {
    Object.assign(this, { role: 'leader', leader: this.id, term, vote: this.id });
    this.append();
  }

  commit(index = this.lastIndex): void {
    this.committed = index;
  }

  queue(...messages: Message[]): void {
    this.queued.push(...messages);
    this.messages.push(...messages);
  }

  /** Queues the new entries of the next ready for each follower. */
  queueAppends(): void {
    const { id: from, term, handedOut: index, committed: commit } = this;
    const entries = this.log.slice(index - this.start);
    if (entries.length === 0) return;
    const logTerm = this.log[index - this.start - 1]?.term ?? 0;
    const content = { from, term, index, logTerm, entries, commit };
    for (const to of this.members) {
      if (to !== from) this.queue(makeMessage(MessageType.MsgAppend, to, content));
    }
  }

  /** The whole log of this node. */
  get entries(): readonly Entry[] {
    return this.log;
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.committed };
  }

  hasReady(): boolean {
    const hasEntries = this.lastIndex > this.handedOut || this.committed > this.applied;
    return hasEntries || this.messages.length > 0 || this.snapshot !== undefined || this.isHardStateChanged();
  }

  private isHardStateChanged(): boolean {
    const { term, vote, commit } = this.handedOutHardState;
    return term !== this.term || vote !== this.vote || commit !== this.committed;
  }

  ready(): Ready {
    const ready = this.pending();
    this.handedOutHardState = this.hardState;
    this.handedOut = this.lastIndex;
    this.messages = [];
    this.snapshot = undefined;
    this.onCall(() => callsFake('raft.ready', { gave: returnsReady(ready) }));
    return ready;
  }

  /** The content of the next ready. */
  pending(): Ready {
    const hardState = this.isHardStateChanged() ? this.hardState : undefined;
    const entries = this.log.slice(this.handedOut - this.start);
    const committedEntries = this.log.slice(this.applied - this.start, this.committed - this.start);
    const { messages, snapshot } = this;
    return { hardState, entries, messages, snapshot, committedEntries };
  }

  advance(done: Ready): void {
    this.onCall(callsFake('raft.advance'));
    this.applied = done.committedEntries.at(-1)?.index ?? this.applied;
    this.onAdvance(done);
  }

  /** Returns the object that is passed to the solution. It exposes only the methods of `PeerRaft`. */
  view(): PeerRaft {
    let checkBytes: ((called: string) => void) | undefined;
    return Object.freeze<PeerRaft>({
      propose: (data) => this.propose(data),
      hasReady: () => this.hasReady(),
      ready: () => {
        const ready = this.ready();
        checkBytes = shareReady(ready);
        return ready;
      },
      advance: (done) => {
        checkBytes?.('handleReadies');
        this.advance(done);
      },
      compact: () => this.compact(),
      // A real node returns its own list of members.
      status: () => ({ ...this.status(), members: frozen(this.members) }),
    });
  }

  compact(): void {
    // Nothing is compacted, because the tests need the whole log.
  }

  status(): RaftStatus {
    const { id, role, term, vote, leader, committed: commit, applied, members } = this;
    return { id, role, term, vote, leader, commit, applied, lastIndex: this.lastIndex, members: [...members] };
  }
}

/** The entries of a ready are those of Raft's log, and `advance` reads the rest. Only the messages are given away. */
function shareReady({ entries, committedEntries, hardState, snapshot }: Ready): (called: string) => void {
  return share({
    ready: { entries: sampleOf(entries), committedEntries: sampleOf(committedEntries), hardState, snapshot },
  });
}

/** Freezes all entries. Bytes are slow to copy and compare, so it returns only the smaller entries near both ends. */
function sampleOf(entries: readonly Entry[]): readonly Entry[] {
  return frozen(entries).filter(({ data }, i) => data.length < 2 ** 20 && (i < 100 || i >= entries.length - 100));
}

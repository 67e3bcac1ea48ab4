import type { RaftNode } from '#cluster/raft-node';
import type { Draws } from '#grader/parts/scenarios/draws';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { type Entry, EntryType, type Message, MessageType } from '#kit/wire/raft';

const OTHERS = [2, 3];

/** Stores 2 and 3 of a group of three. They draw messages for store 1 that correct stores could send. */
export class FakeStores {
  /** The entries that have reached the disk of each store, as `store index term`. */
  private readonly written = new Set<string>();
  /** The last fake leader, with the term of each entry in its log. */
  private leader = { id: 0, term: 0, commit: 0, terms: [] as number[] };
  /** The vote requests and appends of store 1 that have no response yet. */
  private readonly requests: Message[] = [];

  constructor(
    private readonly node: RaftNode,
    private readonly draws: Draws,
  ) {}

  copiesOf(index: number, term: number): number {
    return OTHERS.filter((store) => this.written.has(`${store} ${index} ${term}`)).length;
  }

  receive(message: Message): void {
    if ([MessageType.MsgRequestVote, MessageType.MsgAppend].includes(message.msgType)) this.requests.push(message);
  }

  /**
   * Returns a response that grants a vote to store 1 or acknowledges its entries; `undefined` if no request of its
   * current term is waiting.
   */
  response(): Message | undefined {
    const { term } = this.node.status();
    const request = this.requests.splice(0).findLast((sent) => sent.term === term && this.leader.term < term);
    if (request === undefined) return undefined;
    const fields = { from: request.to, term };
    if (request.msgType === MessageType.MsgRequestVote)
      return makeMessage(MessageType.MsgRequestVoteResponse, 1, fields);
    const index = request.index + request.entries.length;
    this.write(request.to, this.termsUpTo(index));
    return makeMessage(MessageType.MsgAppendResponse, 1, { ...fields, index });
  }

  /**
   * Draws a vote request. Sometimes the candidate has an empty log. Store 1 then enters the candidate's term without
   * voting, and can grant a later request of that term.
   */
  voteRequest(): Message {
    const { term, vote, lastIndex } = this.node.status();
    const isOpen = term > this.leader.term && vote === 0;
    const index = isOpen || this.draws.oneIn(2) ? lastIndex : 0;
    return makeMessage(MessageType.MsgRequestVote, 1, {
      from: index === 0 ? 3 : 2,
      term: isOpen ? term : term + 1,
      index,
      logTerm: this.termsUpTo(index).at(-1) ?? 0,
    });
  }

  /**
   * An append or a heartbeat of a fake leader. A new leader can replace entries that are not committed.
   * @param count the number of entries, of which all or all but the last are committed. Default: drawn
   * @param more the number of entries that are added to a drawn number
   */
  fromLeader(count?: number, more = 0): Message {
    // Long appends are rare, so they come from a new leader more often. Otherwise none might replace an entry.
    const isNew =
      this.leader.term < Math.max(1, this.node.status().term) ||
      (count === undefined && this.draws.oneIn(more > 0 ? 2 : 6));
    if (isNew) this.elect();
    const { id: from, term, terms } = this.leader;
    if (!isNew && count === undefined && this.draws.oneIn(5))
      return makeMessage(MessageType.MsgHeartbeat, 1, { from, term });
    const previous = { index: terms.length, logTerm: terms.at(-1) ?? 0 };
    const entries = Array.from({ length: count ?? more + this.draws.between(isNew ? 1 : 0, 2) }, (): Entry => ({
      entryType: EntryType.EntryNormal,
      index: terms.push(term),
      term,
      data: bytesOf(this.draws.oneOf(['', 'command'])),
    }));
    // A leader commits only entries of its own term directly.
    if (count !== undefined || this.draws.oneIn(2))
      this.leader.commit = terms.length - (entries.length > 1 ? this.draws.below(2) : 0);
    const { commit } = this.leader;
    this.write(from, terms);
    for (const store of OTHERS) this.write(store, terms, commit);
    return makeMessage(MessageType.MsgAppend, 1, { from, term, ...previous, entries, commit });
  }

  private elect(): void {
    const { role, term, vote, commit, lastIndex } = this.node.status();
    const isOpen = role !== 'leader' && term > this.leader.term && !this.draws.oneIn(5);
    // An entry that both fake stores have is in the log of every later leader.
    const terms = this.termsUpTo(lastIndex);
    const acknowledged = terms.findLastIndex((entryTerm, i) => OTHERS.length === this.copiesOf(i + 1, entryTerm)) + 1;
    terms.length = this.draws.between(Math.max(commit, acknowledged), lastIndex);
    this.leader = { id: OTHERS.includes(vote) ? vote : 2, term: isOpen ? term : term + 1, commit, terms };
  }

  private termsUpTo(index: number): number[] {
    return Array.from({ length: index }, (_, i) => this.node.termAt(i + 1)!);
  }

  /** A store writes the entries with these terms, up to the index `last`. */
  private write(store: number, terms: readonly number[], last = terms.length): void {
    for (let index = last; index > 0; index--) {
      const entry = `${store} ${index} ${terms[index - 1]}`;
      // A store that has an entry has had the entries before it too.
      if (this.written.has(entry)) return;
      this.written.add(entry);
    }
  }
}

/**
 * A message or a `match` makes a claim about one term. A false claim breaks a property of Raft only in rare schedules,
 * so these checks compare each claim with the history of its term. They demand no message, and no progress.
 */
import { knownTerm, lastPosition } from '#grader/parts/scenarios/raft/log-facts';
import { hasWrongEntry } from '#harness/checkers/raft/harm';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import type { LogState, RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

/** What has happened in one term. The keys of the maps are node ids. */
class TermHistory {
  leaderLog: LogState | undefined;
  /** The highest index up to which a log has matched the leader's. */
  readonly matching = new Map<number, number>();
  readonly acknowledged = new Map<number, number>();
}

export class TrueClaims {
  private readonly terms = new Map<number, TermHistory>();
  private readonly seen = new WeakSet<Message>();
  /** A solution's own pre-vote uses the messages of votes, so its grants claim nothing. */
  private hasPreVote = false;

  /** Call this after each event of a node. It checks all queued messages again, because the node can edit them. */
  check(state: Readonly<RaftState>): void {
    const { config, role, term, vote, log } = state;
    const history = this.history(term);
    if (role === 'leader') history.leaderLog = { ...log, entries: [...log.entries] };
    else if (history.leaderLog !== undefined) raise(history.matching, config.id, lastMatching(log, history.leaderLog));

    for (const message of state.messages) {
      const { msgType, reject } = message;
      if (msgType === MessageType.MsgAppendResponse && !reject) this.checkAcceptance(message);
      if (msgType === MessageType.MsgAppend) this.checkAppend(message);
      if (msgType === MessageType.MsgTimeoutNow && !this.seen.has(message)) this.checkTimeoutNow(message, log);
      if (msgType === MessageType.MsgRequestVote && message.term === term && vote !== config.id) this.hasPreVote = true;
      if (msgType === MessageType.MsgRequestVoteResponse && !reject && message.term === term)
        this.checkVote(message, vote);
      this.seen.add(message);
    }
    if (role === 'leader') this.checkMatches(state);
  }

  private history(term: number): TermHistory {
    if (!this.terms.has(term)) this.terms.set(term, new TermHistory());
    return this.terms.get(term)!;
  }

  private checkAcceptance({ from, to, term, index }: Message): void {
    const { matching, acknowledged } = this.history(term);
    const last = matching.get(from) ?? 0;
    // Before its log is compared with the leader's, it is unknown whether the node has the entries.
    const acknowledgesMissingEntry = matching.has(from);
    check(
      index <= last,
      'appends',
      () =>
        `In term ${term}, the log of node ${from} matches that of node ${to} up to index ${last}. ` +
        `Expected an acceptance up to ${last} at most, found one up to ${index}.`,
      () => ({ actors: [`node ${from}`, `node ${to}`], index: last + 1, unsafe: acknowledgesMissingEntry }),
    );
    raise(acknowledged, from, index);
  }

  private checkVote({ from, to, term }: Message, vote: number): void {
    checkNode(from, this.hasPreVote || vote === to, 'votes', () => {
      return `grants node ${to} its vote of term ${term}. Expected vote ${to} in its state, found ${vote}.`;
    });
  }

  private checkAppend({ from, to, term, index, logTerm, entries }: Message): void {
    const log = this.history(term).leaderLog;
    if (log === undefined || index < log.snapshotIndex) return;
    const own = log.entries.slice(index - log.snapshotIndex);
    const isOwn = logTerm === knownTerm(log, index) && entries.length <= own.length && !hasWrongEntry(entries, own);
    checkNode(from, isOwn, 'appends', () => {
      const found = entries.map((entry) => `${entry.index}@${entry.term}`).join(' ') || 'no entries';
      return (
        `has queued an append of term ${term} for node ${to}. Expected an exact copy of a part of its log in that ` +
        `term, found ${found} after ${index}@${logTerm}.`
      );
    });
  }

  private checkTimeoutNow({ from, to, term }: Message, log: LogState): void {
    const last = this.history(term).acknowledged.get(to) ?? 0;
    checkNode(from, last >= lastPosition(log).index, 'leader transfer', () => {
      return (
        `sends MsgTimeoutNow to node ${to}. Expected that node ${to} has acknowledged the log up to ` +
        `${lastPosition(log).index} in term ${term}, found ${last}.`
      );
    });
  }

  private checkMatches({ config, term, progress }: Readonly<RaftState>): void {
    for (const [id, { match }] of progress) {
      const last = this.history(term).acknowledged.get(id) ?? 0;
      checkNode(config.id, id === config.id || match <= last, 'commit', () => {
        return (
          `leads term ${term}, in which node ${id} has acknowledged ${last === 0 ? 'nothing' : `up to ${last}`}. ` +
          `Expected a match of at most ${last} for it, found ${match}.`
        );
      });
    }
  }
}

/** @param message continues a sentence that begins with the node */
export function checkNode(id: number, isRight: boolean, property: Property, message: () => string): void {
  check(
    isRight,
    property,
    () => `Node ${id} ${message()}`,
    () => ({ actors: [`node ${id}`] }),
  );
}

function raise(indexes: Map<number, number>, id: number, index: number): void {
  indexes.set(id, Math.max(indexes.get(id) ?? 0, index));
}

/** Discarded entries cannot be compared, so they count as matching. */
function lastMatching(log: LogState, leaderLog: LogState): number {
  const discarded = Math.max(log.snapshotIndex, leaderLog.snapshotIndex);
  let index = lastPosition(log).index;
  while (index > discarded && knownTerm(log, index) !== knownTerm(leaderLog, index)) index--;
  return index;
}

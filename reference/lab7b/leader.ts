import type { Node } from '#kit/design/replicated-store';

import type { GroupCommitDisk } from './disk';
import type { AppliedLog } from './log';
import type { Appended, Command, Message, Rejected, Session } from './messages';

const ENTRIES_PER_MESSAGE_MAX = 16;

/** What the leader knows about a follower. */
interface Follower {
  readonly id: number;
  nextIndex: number;
  matchIndex: number;
  /** The latest round that the follower has answered. */
  round: number;
  /**
   * After a rejection, `nextIndex` is a guess. The leader tests it with one entry before it sends
   * the others.
   */
  isProbing: boolean;
}

interface PendingRead {
  readonly command: Command;
  /** The first round whose messages were sent after the read had arrived. */
  readonly round: number;
}

/** The work of a leader in one term: it replicates entries, commits them, and answers clients. */
export class TermLeader {
  private readonly node: Node<Message>;
  private readonly log: AppliedLog;
  private readonly disk: GroupCommitDisk;
  private readonly term: number;
  private readonly followers: Follower[];
  /** Per client: the sequence number of its write that is in the log, and not yet applied. */
  private readonly writes: Map<number, number>;
  private readonly reads: Map<number, PendingRead>;
  private syncedIndex: number;
  private round: number;
  private hasResigned: boolean;

  constructor(node: Node<Message>, log: AppliedLog, disk: GroupCommitDisk, term: number) {
    this.node = node;
    this.log = log;
    this.disk = disk;
    this.term = term;
    this.followers = node.servers
      .filter((id) => id !== node.id)
      .map((id) => ({
        id,
        nextIndex: log.lastIndex + 1,
        matchIndex: 0,
        round: 0,
        isProbing: false,
      }));
    this.writes = new Map();
    this.reads = new Map();
    this.syncedIndex = 0;
    this.round = 0;
    this.hasResigned = false;
    // Entries of earlier terms are committed only together with one of this term. The empty entry
    // provides it.
    this.propose(null);
  }

  /** Waiting clients get no answer. They try another server after their timeout. */
  resign(): void {
    this.hasResigned = true;
  }

  /** Sends each follower its next entries, or a heartbeat. */
  broadcast(): void {
    for (const follower of this.followers) this.replicate(follower);
  }

  handleCommand(command: Command): void {
    if (command.operation.kind === 'get') this.startRead(command);
    else this.startWrite(command);
  }

  handleAnswer(from: number, answer: Appended | Rejected): void {
    const follower = this.followers.find(({ id }) => id === from)!;
    follower.round = Math.max(follower.round, answer.round);
    if (answer.type === 'appended') this.handleAppended(follower, answer);
    else this.handleRejected(follower, answer);
    this.advance();
  }

  private startWrite(command: Command): void {
    // Without this check, retries would fill the log of a leader that cannot reach a majority.
    if (command.sequence <= (this.writes.get(command.client) ?? 0)) return;
    this.writes.set(command.client, command.sequence);
    this.propose(command);
  }

  private startRead(command: Command): void {
    if (command.sequence <= (this.reads.get(command.client)?.command.sequence ?? 0)) return;
    this.reads.set(command.client, { command, round: ++this.round });
    this.broadcast();
    this.answerReads();
  }

  /**
   * The followers write in parallel with the leader. Its own copy counts once it is synced (Ongaro
   * 2014, 10.2.1).
   */
  private propose(command: Command | null): void {
    this.log.append({ term: this.term, command });
    const index = this.log.lastIndex;
    this.disk.afterSync(() => {
      if (this.hasResigned) return;
      this.syncedIndex = index;
      this.advance();
    });
    for (const follower of this.followers) if (!follower.isProbing) this.replicate(follower);
  }

  private replicate(follower: Follower): void {
    const { log, term, round } = this;
    if (follower.nextIndex <= log.snapshot.index) {
      this.node.send(follower.id, { type: 'installSnapshot', term, snapshot: log.snapshot, round });
      follower.nextIndex = log.snapshot.index + 1;
      return;
    }
    const previousIndex = follower.nextIndex - 1;
    const previousTerm = log.termAt(previousIndex)!;
    const entries = log.entriesFrom(
      follower.nextIndex,
      follower.isProbing ? 1 : ENTRIES_PER_MESSAGE_MAX,
    );
    const { commitIndex } = log;
    this.node.send(follower.id, {
      type: 'append',
      term,
      previousIndex,
      previousTerm,
      entries,
      commitIndex,
      round,
    });
    // The leader does not wait for the answer. If the message is lost, the follower rejects the
    // next one.
    if (!follower.isProbing) follower.nextIndex += entries.length;
  }

  private handleAppended(follower: Follower, { matchIndex }: Appended): void {
    if (matchIndex <= follower.matchIndex) return;
    follower.matchIndex = matchIndex;
    follower.nextIndex = Math.max(follower.nextIndex, matchIndex + 1);
    follower.isProbing = false;
    if (follower.nextIndex <= this.log.lastIndex) this.replicate(follower);
  }

  private handleRejected(follower: Follower, { previousIndex, hintIndex }: Rejected): void {
    // One lost message causes many rejections. Only the first of them, and the one of the current
    // probe, are news.
    const isOutdated = follower.isProbing
      ? previousIndex !== follower.nextIndex - 1
      : previousIndex <= follower.matchIndex;
    if (isOutdated) return;
    follower.nextIndex = Math.max(hintIndex, follower.matchIndex) + 1;
    follower.isProbing = true;
    this.replicate(follower);
  }

  private advance(): void {
    const index = reachedByMajority([
      this.syncedIndex,
      ...this.followers.map(({ matchIndex }) => matchIndex),
    ]);
    // An entry of an earlier term can be overwritten even if a majority has it (section 5.4.2,
    // figure 8).
    if (this.log.termAt(index) === this.term) {
      this.log.commit(index, (client, session) => this.answerWrite(client, session));
    }
    this.answerReads();
  }

  private answerWrite(client: number, { sequence, result }: Session): void {
    if (sequence < (this.writes.get(client) ?? Infinity)) return;
    this.writes.delete(client);
    this.node.send(client, { type: 'reply', sequence, result });
  }

  /** Reads need no entry in the log (Ongaro 2014, section 6.4). */
  private answerReads(): void {
    // Before its first commit, a leader may not have applied all writes that its predecessors
    // acknowledged.
    if (this.log.termAt(this.log.commitIndex) !== this.term) return;
    // If a majority still followed this leader after a read arrived, no later leader had committed
    // anything by then.
    const confirmedRound = reachedByMajority([
      this.round,
      ...this.followers.map(({ round }) => round),
    ]);
    for (const [client, { command, round }] of this.reads) {
      if (round > confirmedRound) continue;
      this.reads.delete(client);
      const result = this.log.machine.read(command.operation.key);
      this.node.send(client, { type: 'reply', sequence: command.sequence, result });
    }
  }
}

/** The greatest number that a majority has reached. `numbers` has one number per server. */
function reachedByMajority(numbers: number[]): number {
  return numbers.sort((left, right) => right - left)[Math.floor(numbers.length / 2)]!;
}

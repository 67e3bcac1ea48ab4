import type { Description, Node } from '#kit/design/replicated-store';
import type { Timer } from '#kit/runtime';

import type { GroupCommitDisk, StoredState } from './disk';
import { TermLeader } from './leader';
import { AppliedLog } from './log';
import type {
  Append,
  InstallSnapshot,
  Message,
  PeerMessage,
  Request,
  RequestVote,
} from './messages';

const HEARTBEAT_INTERVAL_MS = 50;
const ELECTION_TIMEOUT_MS_MIN = 150;

type Role =
  | { readonly name: 'follower'; readonly leaderId: number | null }
  | { readonly name: 'candidate'; readonly voters: Set<number> }
  | { readonly name: 'leader'; readonly leader: TermLeader };

/**
 * One server of Raft (Ongaro and Ousterhout 2014, figure 2): terms, elections, and the work of a
 * follower.
 */
export class RaftReplica {
  private readonly node: Node<Message>;
  private readonly disk: GroupCommitDisk;
  private readonly log: AppliedLog;
  private term: number;
  private votedFor: number | null;
  private role: Role;
  private timer: Timer | undefined;

  constructor(node: Node<Message>, disk: GroupCommitDisk, stored: StoredState) {
    this.node = node;
    this.disk = disk;
    this.log = new AppliedLog(disk, stored);
    this.term = stored.term;
    this.votedFor = stored.votedFor;
    this.role = { name: 'follower', leaderId: null };
    this.restartTimer();
  }

  receive(from: number, message: Message): void {
    if (message.type === 'request') this.handleRequest(from, message);
    else if ('term' in message) this.handlePeerMessage(from, message);
    void this.disk.flush();
  }

  describe(): Description {
    return {
      role: this.role.name,
      term: this.term,
      last: this.log.lastIndex,
      commit: this.log.commitIndex,
    };
  }

  private handleRequest(client: number, { sequence, operation }: Request): void {
    const { role } = this;
    if (role.name === 'leader') {
      role.leader.handleCommand({ client, sequence, operation });
    } else {
      this.node.send(client, {
        type: 'redirect',
        sequence,
        leader: role.name === 'follower' ? role.leaderId : null,
      });
    }
  }

  private handlePeerMessage(from: number, message: PeerMessage): void {
    if (message.term < this.term) {
      if (message.type === 'append') {
        this.sendAfterSync(from, { type: 'newerTerm', term: this.term });
      }
      return;
    }
    if (message.term > this.term) this.stepDown(message.term);
    switch (message.type) {
      case 'requestVote':
        return this.handleRequestVote(from, message);
      case 'vote':
        return this.countVote(from);
      case 'append':
        return this.handleAppend(from, message);
      case 'installSnapshot':
        return this.handleSnapshot(from, message);
      case 'appended':
      case 'rejected':
        if (this.role.name === 'leader') this.role.leader.handleAnswer(from, message);
        return;
      case 'newerTerm':
        return;
    }
  }

  /**
   * A follower's timer keeps running, so that a candidate that cannot win does not delay the
   * others.
   */
  private stepDown(term: number): void {
    const before = this.role;
    this.setTermAndVote(term, null);
    this.role = { name: 'follower', leaderId: null };
    if (before.name !== 'leader') return;
    before.leader.resign();
    this.restartTimer();
  }

  private campaign(): void {
    const { id, servers } = this.node;
    const term = this.term + 1;
    this.setTermAndVote(term, id);
    this.role = { name: 'candidate', voters: new Set() };
    const { lastIndex, lastTerm } = this.log;
    for (const server of servers) {
      if (server !== id) {
        this.sendAfterSync(server, { type: 'requestVote', term, lastIndex, lastTerm });
      }
    }
    this.disk.afterSync(() => {
      if (this.term === term) this.countVote(id);
    });
  }

  private handleRequestVote(candidate: number, { lastIndex, lastTerm }: RequestVote): void {
    if (this.votedFor !== null && this.votedFor !== candidate) return;
    // Each committed entry is on a majority. So a candidate that lacks one cannot get a majority of
    // votes (5.4.1).
    const isUpToDate =
      lastTerm === this.log.lastTerm
        ? lastIndex >= this.log.lastIndex
        : lastTerm > this.log.lastTerm;
    if (!isUpToDate) return;
    this.setTermAndVote(this.term, candidate);
    this.restartTimer();
    this.sendAfterSync(candidate, { type: 'vote', term: this.term });
  }

  private countVote(voter: number): void {
    if (this.role.name !== 'candidate') return;
    this.role.voters.add(voter);
    if (this.role.voters.size <= this.node.servers.length / 2) return;
    this.role = {
      name: 'leader',
      leader: new TermLeader(this.node, this.log, this.disk, this.term),
    };
    this.restartTimer();
  }

  private handleAppend(leaderId: number, message: Append): void {
    const { log, term } = this;
    const { previousIndex, entries, round } = message;
    this.follow(leaderId);
    if (previousIndex < log.snapshot.index) {
      // The previous entry is compacted. All committed entries equal the leader's, so it can
      // continue after them.
      this.sendAfterSync(leaderId, { type: 'appended', term, matchIndex: log.commitIndex, round });
    } else if (log.termAt(previousIndex) === message.previousTerm) {
      const matchIndex = previousIndex + entries.length;
      log.merge(previousIndex, entries);
      // Entries after `matchIndex` may be left from another leader.
      log.commit(Math.min(message.commitIndex, matchIndex));
      this.sendAfterSync(leaderId, { type: 'appended', term, matchIndex, round });
    } else {
      const hintIndex = previousIndex > log.lastIndex ? log.lastIndex : log.commitIndex;
      this.sendAfterSync(leaderId, { type: 'rejected', term, previousIndex, hintIndex, round });
    }
  }

  private handleSnapshot(leaderId: number, { snapshot, round }: InstallSnapshot): void {
    this.follow(leaderId);
    this.log.install(snapshot);
    this.sendAfterSync(leaderId, {
      type: 'appended',
      term: this.term,
      matchIndex: snapshot.index,
      round,
    });
  }

  private follow(leaderId: number): void {
    this.role = { name: 'follower', leaderId };
    this.restartTimer();
  }

  private setTermAndVote(term: number, votedFor: number | null): void {
    this.term = term;
    this.votedFor = votedFor;
    this.disk.saveVote({ term, votedFor });
  }

  /**
   * The receiver relies on the state that the message reports, so a crash must not undo that state.
   */
  private sendAfterSync(to: number, message: PeerMessage): void {
    this.disk.afterSync(() => this.node.send(to, message));
  }

  /** Election timeouts are random, so that candidates rarely split the votes (section 5.2). */
  private restartTimer(): void {
    const { runtime } = this.node;
    const delayMs =
      this.role.name === 'leader'
        ? HEARTBEAT_INTERVAL_MS
        : ELECTION_TIMEOUT_MS_MIN + runtime.random(ELECTION_TIMEOUT_MS_MIN);
    this.timer?.cancel();
    this.timer = runtime.setTimer(delayMs, () => this.handleTimeout());
  }

  private handleTimeout(): void {
    if (this.role.name === 'leader') this.role.leader.broadcast();
    else this.campaign();
    this.restartTimer();
    void this.disk.flush();
  }
}

import type { RaftNode } from '#cluster/raft-node';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { RaftGroup } from '#harness/scenario/raft/raft-group';
import { TypeKVError } from '#kit/errors';
import type { Ready } from '#kit/raft/ready';
import { type ConfChangeV2, type Entry, EntryType, type Message } from '#kit/wire/raft';

import { ComparedNode, ELECTION_TICKS } from './compared-node';
import { Announcements, isSent, stepLikeEtcd } from './etcd-differences';

/** An event at node `to` that node `from` causes. */
interface Delivery {
  readonly from: number;
  readonly to: number;
  readonly act: (node: RaftNode) => void;
}

/** A group of TypeKV's Raft nodes. It mirrors `recorder/group.go`, which drives a group of etcd's raft nodes. */
export class ComparedGroup extends RaftGroup<ComparedNode> {
  /**
   * The fault of each link: `cut` loses its messages, and `double` duplicates them. The key `12` is the link from node
   * 1 to node 2.
   */
  readonly faults = new Map<string, string>();
  /**
   * All committed log entries. The description of a node's log takes the entries that the node has compacted away from
   * here.
   */
  readonly history: Entry[] = [];
  /** The members of the group, according to the newest membership change that any node has applied. */
  latestMembers: readonly number[];
  private lastChange = 0;
  private inFlight: Delivery[] = [];
  private readonly announcements = new Announcements();

  /**
   * @param voters how many nodes are voters at the start
   * @param nodes for each node, its election timeout in ticks, followed by `!` if the node campaigns without pre-votes
   */
  constructor(voters: number, nodes: readonly string[]) {
    super();
    this.latestMembers = Array.from({ length: voters }, (_, i) => i + 1);
    nodes.forEach((node, i) => {
      const preVote = node.endsWith('!') ? 'answers' : 'asks';
      this.add(new ComparedNode(i + 1, Number.parseInt(node, 10), preVote, this.latestMembers));
    });
  }

  /** Runs an action on a node, and then processes all of the node's pending work. */
  act<Result>(id: number, action: (node: RaftNode) => Result): Result {
    const driver = this.driver(id);
    const result = action(driver.node);
    driver.settle((ready) => this.handle(driver, ready));
    return result;
  }

  private handle(driver: RaftDriver, ready: Ready): void {
    const { role } = driver.status;
    if (role === 'leader') this.announceCommit(driver.node);
    for (const message of ready.messages) this.send(driver.node, message);
    driver.finish(ready);
    this.remember(driver, ready.committedEntries);
    // Discard the last heartbeats of a leader that has stepped down: its commit index has already been announced.
    if (role === 'leader' && driver.status.role !== 'leader') driver.node.takeMessages();
  }

  private announceCommit(leader: RaftNode): void {
    const { id, term, commit } = leader.status();
    const committed = { index: commit, term: leader.termAt(commit)! };
    const learn = (node: RaftNode): void => {
      if (node.status().term <= term) node.learnCommitted(committed);
    };
    for (const to of this.announcements.take(leader.inspect())) this.inFlight.push({ from: id, to, act: learn });
  }

  private send(sender: RaftNode, message: Message): void {
    if (!isSent(sender.inspect(), message)) return;
    const act = (node: RaftNode): void => {
      const answer = stepLikeEtcd(node, message);
      if (answer !== undefined) this.send(node, answer);
    };
    this.inFlight.push({ from: message.from, to: message.to, act });
  }

  private remember({ status }: RaftDriver, applied: readonly Entry[]): void {
    for (const entry of applied) {
      this.history[entry.index - 1] = entry;
      if (entry.entryType !== EntryType.EntryConfChangeV2 || entry.index <= this.lastChange) continue;
      this.lastChange = entry.index;
      this.latestMembers = status.members;
    }
  }

  /**
   * Ticks a node that is not the leader, at most `ticks` times. It stops early once the node's election timeout elapses
   * and the node campaigns, because the answers of the other nodes could restart its timer.
   */
  tick(id: number, ticks: number): void {
    const { length } = this.inFlight;
    for (let i = 0; i < ticks && !this.member(id).leads && this.inFlight.length === length; i++)
      this.act(id, (node) => node.tick());
  }

  /** Delivers all messages, in rounds: those that are sent meanwhile belong to the next round. */
  private deliver(): void {
    while (this.inFlight.length > 0) {
      const round = this.inFlight.sort((left, right) => left.to - right.to || left.from - right.from);
      this.inFlight = [];
      for (const { from, to, act } of round) {
        const fault = this.faults.get(`${from}${to}`);
        if (this.member(to).driver === undefined || fault === 'cut') continue;
        this.act(to, act);
        if (fault === 'double') this.act(to, act);
      }
    }
  }

  /**
   * Delivers all messages. Then one election timeout passes for each leader: it sends heartbeats, and checks its
   * quorum.
   */
  settle(): void {
    this.deliver();
    const ticks = new Map<string, number>();
    const ticksOf = (id: number): number => ticks.get(`${id}@${this.status(id).term}`) ?? 0;
    const dueLeaders = (): number[] => this.leaders().filter((id) => ticksOf(id) < ELECTION_TICKS);
    for (let due = dueLeaders(); due.length > 0; due = dueLeaders()) {
      for (const id of due) {
        ticks.set(`${id}@${this.status(id).term}`, ticksOf(id) + 1);
        this.act(id, (node) => node.tick());
      }
      this.deliver();
    }
  }

  /** @returns why the proposal was not accepted */
  propose(id: number, data: Uint8Array): 'dropped' | undefined {
    return this.act(id, (node) => codeOf(() => node.propose(data))) === undefined ? undefined : 'dropped';
  }

  /** @returns why the change was not accepted */
  proposeChange(id: number, change: ConfChangeV2): 'dropped' | 'refused' | undefined {
    const code = this.act(id, (node) => codeOf(() => node.proposeConfChangeV2(change)));
    if (code !== 'ConfChangeRefused') return code === undefined ? undefined : 'dropped';
    return this.propose(id, new Uint8Array(0)) ?? 'refused';
  }
}

/** @returns the code of the error; `undefined` if there was none */
function codeOf(act: () => void): string | undefined {
  try {
    act();
    return undefined;
  } catch (error) {
    if (error instanceof TypeKVError) return error.code;
    throw error;
  }
}

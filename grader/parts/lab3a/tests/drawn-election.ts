/**
 * Goal: the present members decide an election, also if they have changed since it began. Method: node 1 campaigns
 * with a change in its log. It gets votes and rejections, and applies the change, in a random order. After each of
 * these events, its role is compared with the votes that it has.
 */
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { changeEntry } from '#grader/parts/scenarios/raft/drawn-storage';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { Role } from '#kit/raft/state';
import { type ConfChange, ConfChangeType, type Entry, MessageType } from '#kit/wire/raft';

import { MemberNode } from './member-node';

const ELECTIONS = purpose('membership: drawn elections');
const RUNS = 40;
/** A removal lowers the majority of an even number of members, and an addition raises that of an odd number. */
const SIZES = [2, 3, 4, 4, 5, 6];

export async function countsVotesInAnyOrder(context: ScenarioContext): Promise<void> {
  await drawnRuns(context, ELECTIONS, RUNS, (draws) => drawnElection(context, draws));
}

async function drawnElection(context: ScenarioContext, draws: Draws): Promise<void> {
  const founders = Array.from({ length: draws.oneOf(SIZES) }, (_, i) => i + 1);
  const change = draws.oneIn(4) ? addNode(founders.length + 1) : removeNode(draws.oneOf(founders));
  const election = new ChangingElection(await MemberNode.found(context, founders), founders, change);
  election.campaign(() => drawPadding(context, draws, 'entries of an append', 2));
  for (const event of draws.shuffled([...founders.slice(1), 'change' as const])) {
    if (event === 'change') election.applyChange();
    else election.receiveResponse(event, draws.oneIn(2));
    if (election.isOver()) return;
  }
}

class ChangingElection {
  private members: readonly number[];
  private entry: Entry;
  /** Whether each node that has responded has granted its vote. */
  private readonly votes = new Map([[1, true]]);
  /** What has happened, for failure messages. */
  private readonly events: string[] = [];

  constructor(
    private readonly node: MemberNode,
    private readonly founders: readonly number[],
    private readonly change: ConfChange,
  ) {
    this.members = founders;
    this.entry = changeEntry(node.status.term + 1, node.status.lastIndex + 1, change);
  }

  /** Node 1 receives the change, and starts an election before it knows that the change is committed. */
  campaign(drawCount: () => number): void {
    const { node, entry } = this;
    const { entries, index } = amongFillers(entry, drawCount);
    this.entry = { ...entry, index };
    node.receive(entry.term, entries, entry.index - 1);
    node.settle();
    node.becomeCandidate();
    node.settle();
  }

  /** A store destroys a peer that has applied its own removal, so that peer gets no further response. */
  isOver(): boolean {
    return this.node.status.role !== 'candidate' || !this.members.includes(1);
  }

  receiveResponse(from: number, isGranted: boolean): void {
    this.node.answer(MessageType.MsgRequestVoteResponse, from, { reject: !isGranted });
    this.votes.set(from, isGranted);
    this.events.push(`node ${from} ${isGranted ? 'grants' : 'refuses'} its vote`);
    this.expectRole({ mustCount: isGranted && this.members.includes(from) });
  }

  /** A candidate can apply a change, because a store also learns of commits from peers that do not lead. */
  applyChange(): void {
    const { changeType, nodeId } = this.change;
    const adds = changeType === ConfChangeType.AddNode;
    this.node.node.learnCommitted(this.entry);
    this.node.applyBacklog();
    this.members = adds ? [...this.founders, nodeId] : this.founders.filter((id) => id !== nodeId);
    this.events.push(`node 1 applies the ${adds ? 'addition' : 'removal'} of node ${nodeId}`);
    this.expectRole({ mustCount: false });
  }

  /** @param mustCount whether a member's vote has just arrived. Until then, a majority may go unnoticed */
  private allowedRoles(mustCount: boolean): Role[] {
    const { members, votes } = this;
    if (!members.includes(1)) return ['candidate', 'follower'];
    if (this.isElectedBy(members)) return mustCount ? ['leader'] : ['leader', 'candidate'];
    const canWin = isMajority(members, (id) => votes.get(id) !== false);
    return canWin ? ['candidate'] : ['candidate', 'follower'];
  }

  private isElectedBy(members: readonly number[]): boolean {
    return isMajority(members, (id) => this.votes.get(id) === true);
  }

  private expectRole({ mustCount }: { readonly mustCount: boolean }): void {
    const { founders, members, votes, events } = this;
    const { role } = this.node.status;
    const allowed = this.allowedRoles(mustCount);
    const granted = members.filter((id) => votes.get(id) === true);
    const leadsWithoutAnyMajority = role === 'leader' && !this.isElectedBy(founders);
    check(
      allowed.includes(role),
      'membership',
      () =>
        `Node 1 campaigns among the members ${founders.join(', ')}. Then ${events.join(', and ')}. It has the votes ` +
        `of ${granted.length} of the ${members.length} members. Expected a ${allowed.join(' or a ')}, found a ${role}.`,
      () => ({ unsafe: leadsWithoutAnyMajority }),
    );
  }
}

function isMajority(members: readonly number[], agrees: (id: number) => boolean): boolean {
  return 2 * members.filter(agrees).length > members.length;
}

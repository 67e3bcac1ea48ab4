/**
 * Goal: the present configuration decides an election, also if it has changed since the election began. Method: a voter
 * of a random configuration campaigns with a change in its log. Between two responses, it learns that the change is
 * committed, and applies it. After each response its role is compared with a model.
 */
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { START } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { vote } from '#grader/parts/scenarios/raft/fake-messages';
import { NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { describeConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2, makeEntry } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { ConfChangeV2, ConfStateV2, EntryType, MessageType } from '#kit/wire/raft';

import { configurationAfter, drawChange, drawConfiguration, isJointMajority, votersOf } from './drawn-configurations';
import { JOINT_CONFIG, storageWithConfiguration } from './joint-group';

const INPUTS = purpose('joint: drawn inputs of a candidate');
const RUNS = 40;
const PROPERTY: Property = 'joint majorities';

export function checkDrawnCandidate(context: ScenarioContext): Promise<void> {
  return drawnRuns(context, INPUTS, RUNS, async (draws) => {
    const before = drawConfiguration(draws);
    const change = drawChange(draws, before);
    const after = configurationAfter(before, change);
    if (after === undefined) return;
    const storage = storageWithConfiguration(ConfStateV2.fromPartial(before));
    const data = ConfChangeV2.encode(change).finish();
    const entry = makeEntry(START.term, START.index + 1, data, EntryType.EntryConfChangeV2);
    const { entries, index } = amongFillers(entry, () => drawPadding(context, draws, 'other entries', 2));
    storage.append(entries);
    const id = draws.oneOf(votersOf(before));
    const config = { ...JOINT_CONFIG, id, members: [], electionTicks: 3, heartbeatTicks: 1 };
    const candidate = new DrawnCandidate(await NodeAmongFakes.of(context, config, storage), draws, before);
    candidate.campaign();
    candidate.receiveVotes(draws.below(4));
    if (!candidate.isUndecided()) return;
    candidate.apply(index, change, after);
    candidate.receiveVotes(Infinity);
  });
}

class DrawnCandidate {
  private readonly term: number;
  /** Whether each node that has responded has granted its vote. */
  private readonly votes: Map<number, boolean>;
  /** The nodes whose responses are still to come, in their order. A node that is twice in the list responds twice. */
  private readonly senders: number[];
  /** Describes the change, as soon as it is applied. */
  private applied = '';

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private confState: ConfStateV2,
  ) {
    this.term = node.state.term + 1;
    this.votes = new Map([[node.id, true]]);
    this.senders = draws.shuffled([...node.peers, ...node.peers.filter(() => draws.oneIn(4))]);
  }

  isUndecided(): boolean {
    return this.node.state.role === 'candidate';
  }

  campaign(): void {
    this.node.campaign(this.node.id);
    this.compare();
  }

  receiveVotes(countMax: number): void {
    for (const from of this.senders.splice(0, countMax)) if (this.isUndecided()) this.receiveVote(from);
  }

  apply(index: number, change: ConfChangeV2, after: ConfStateV2): void {
    const { node } = this;
    const { term } = START;
    node.handle(`learnCommitted: entry ${index}@${term}`, PROPERTY, (raft) => raft.learnCommitted({ index, term }));
    // A ready may have only some of the committed entries.
    let sent = node.processReady();
    for (let left = index; left > 0 && node.state.log.applied < index; left--) sent = node.processReady();
    this.confState = after;
    this.applied = ` During the election, it has applied a change: ${describeConfChangeV2(change)}.`;
    check(
      this.expectedRole() === 'leader' || sent.every(({ msgType }) => msgType !== MessageType.MsgHeartbeat),
      PROPERTY,
      () => `${this.describe()}. It is not elected. Expected no heartbeat, found one.`,
    );
    // The host counts the votes only after an event. The response of a non-member is one that adds no vote.
    this.receiveVote(STRANGER);
  }

  private receiveVote(from: number): void {
    const { node, votes, term } = this;
    const isGranted = votes.get(from) ?? !this.draws.oneIn(3);
    votes.set(from, isGranted);
    node.step(node.id, vote({ from, to: node.id, term }, !isGranted));
    this.compare();
  }

  private expectedRole(): RaftState['role'] {
    const { node, confState, votes } = this;
    const voters = votersOf(confState);
    const granted = voters.filter((id) => votes.get(id) === true);
    const possible = voters.filter((id) => votes.get(id) !== false);
    if (!voters.includes(node.id)) return 'follower';
    // A candidate that cannot win may wait for its timeout.
    if (!isJointMajority(confState, possible) && !this.isUndecided()) return 'follower';
    return isJointMajority(confState, granted) ? 'leader' : 'candidate';
  }

  private compare(): void {
    const { node, term, confState, votes } = this;
    const granted = [...votes.keys()].filter((id) => votes.get(id));
    node.expect(node.id, { role: this.expectedRole(), term, vote: node.id }, PROPERTY, this.describe(), () => ({
      unsafe: node.state.role === 'leader' && !isJointMajority(confState, granted),
    }));
  }

  private describe(): string {
    const nodesThat = (grant: boolean): string =>
      [...this.votes].flatMap(([id, isGranted]) => (isGranted === grant ? [id] : [])).join(', ') || 'none';
    return (
      `Node ${this.node.id} campaigns.${this.applied} The configuration is: ${describeConfState(this.confState)}. ` +
      `It has the votes of the nodes ${nodesThat(true)}. These have refused: ${nodesThat(false)}`
    );
  }
}

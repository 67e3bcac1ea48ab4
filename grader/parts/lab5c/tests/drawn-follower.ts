/**
 * Goal: a node that does not lead follows the configuration, and knows whether it may campaign, in every state. Method:
 * a voter, a learner or a non-member receives random entries and snapshots, and commits and applies them at random
 * times. After each input it is compared with a model.
 */
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { START } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import {
  type Envelope,
  appendMessage,
  entriesOf,
  heartbeat,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES } from '#kit/bytes';
import { ascending, describeConfState } from '#kit/raft/conf-state';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { ConfChangeV2, ConfStateV2, EntryType, MessageType } from '#kit/wire/raft';

import { configurationAfter, drawChange, drawConfiguration, votersOf } from './drawn-configurations';
import { JOINT_CONFIG, checkWithMembers, nodesOf, storageWithConfiguration } from './joint-group';

const INPUTS = purpose('joint: drawn inputs of a follower');
const RUNS = 12;
const STEPS = 50;
const PROPERTY: Property = 'joint changes';

export function checkDrawnFollower(context: ScenarioContext): Promise<void> {
  return drawnRuns(context, INPUTS, RUNS, async (draws) => {
    const confState = drawConfiguration(draws);
    const id = draws.oneOf(draws.oneIn(4) ? NODE_IDS : nodesOf(confState));
    const config = { ...JOINT_CONFIG, id, members: [], electionTicks: 3, heartbeatTicks: 1 };
    const node = await NodeAmongFakes.of(context, config, storageWithConfiguration(ConfStateV2.fromPartial(confState)));
    const follower = new JointFollower(node, draws, confState);
    for (const _ of draws.steps('inputs of follower', STEPS)) {
      if (draws.oneIn(10)) follower.snapshot();
      else follower[draws.oneOf(['append', 'append', 'commit', 'commit', 'apply', 'requestVote'] as const)]();
      follower.compare();
    }
  });
}

class JointFollower {
  /** The first configuration or that of the last snapshot, and the one after each later change in the log. */
  private configurations: { readonly index: number; readonly confState: ConfStateV2 }[];

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    confState: ConfStateV2,
  ) {
    this.configurations = [{ index: START.index, confState }];
  }

  /**
   * Appends a valid change or a normal entry. As in a real group, a change is appended only after the last one is
   * committed.
   */
  append(): void {
    const { node, draws, configurations } = this;
    const [envelope, last] = [this.fromLeader(), node.driver(node.id).node.lastEntry()];
    const latest = configurations.at(-1)!;
    const change = drawChange(draws, latest.confState);
    const confState =
      latest.index <= node.state.log.committed ? configurationAfter(latest.confState, change) : undefined;
    const [entry] =
      confState === undefined
        ? entriesOf([envelope.term], last.index + 1)
        : [makeEntry(envelope.term, last.index + 1, ConfChangeV2.encode(change).finish(), EntryType.EntryConfChangeV2)];
    const { entries, index } = amongFillers(entry!, () => drawPadding(node.context, draws, 'entries of an append', 4));
    if (confState !== undefined) configurations.push({ index, confState });
    node.receive(appendMessage(envelope, { ...last, entries }), PROPERTY);
  }

  /** Delivers a snapshot in which the node has any role. It stays pending until the next ready. */
  snapshot(): void {
    const { node, draws } = this;
    const { from, to, term } = this.fromLeader();
    const some = drawConfiguration(draws);
    const confState = nodesOf(some).includes(to) ? some : { ...some, learners: ascending([...some.learners, to]) };
    const index = node.status(to).lastIndex + draws.between(1, 3);
    const metadata = { index, term, confState: { nodes: nodesOf(confState), v2: ConfStateV2.fromPartial(confState) } };
    const snapshot = { data: EMPTY_BYTES, metadata };
    node.receive(makeMessage(MessageType.MsgSnapshot, to, { from, term, snapshot }), PROPERTY);
    this.configurations = [{ index, confState }];
  }

  commit(): void {
    const { commit, lastIndex } = this.node.status(this.node.id);
    this.node.receive(heartbeat(this.fromLeader(), this.draws.between(commit, lastIndex)), PROPERTY);
  }

  apply(): void {
    this.node.processReady();
  }

  /** Asks for the node's vote in the next term. If the node grants it, it forgets its leader. */
  requestVote(): void {
    const { node } = this;
    const envelope = { from: this.anySender(), to: node.id, term: node.state.term + 1 };
    node.receive(voteRequest(envelope, node.driver(node.id).node.lastEntry()), PROPERTY);
  }

  compare(): void {
    const { node, configurations } = this;
    const { applied, committed } = node.state.log;
    const isInstalling = node.state.pendingSnapshot !== undefined;
    const { confState } = configurations.findLast(({ index }) => index <= applied)!;
    const changes = configurations.slice(1).map(({ index }) => index);
    const what =
      `Node ${node.id} is a follower. It has committed entry ${committed}, and applied entry ${applied}. ` +
      (isInstalling ? 'Its snapshot is not installed yet. ' : '') +
      `These entries are changes: ${changes.join(', ') || 'none'}`;
    const property = isInstalling ? 'restored configurations' : PROPERTY;
    checkWithMembers(node.state, confState, property, `${what}. Expected:`);
    const isVoter = votersOf(confState).includes(node.id);
    const may = isVoter && !changes.some((index) => applied < index && index <= committed);
    // The lab page does not say whether a voter waits for its snapshot to be installed. In etcd it does.
    if (may && isInstalling) return;
    check(
      node.driver(node.id).node.mayCampaign() === may,
      'joint majorities',
      () =>
        `${what}. Its configuration is: ${describeConfState(confState)}. ` +
        `Expected ${may} from mayCampaignJoint, found ${!may}.`,
      // A voter that campaigns with an outdated configuration can win beside another leader.
      () => ({ unsafe: isVoter && !may && Boolean(node.driver(node.id).node.mayCampaign()) }),
    );
  }

  private fromLeader(): Envelope {
    const { id, state } = this.node;
    return { from: state.leader || this.anySender(), to: id, term: state.term };
  }

  private anySender(): number {
    return this.draws.oneOf([...this.node.peers, STRANGER]);
  }
}

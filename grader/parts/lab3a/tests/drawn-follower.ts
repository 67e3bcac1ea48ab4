/**
 * Goal: a node that does not lead follows the changes, and campaigns only when it may, whatever its log is. Method: it
 * gets random entries, commit indexes, ticks and requests. After each input it is compared with a model.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawPadding, fillerEntries } from '#grader/parts/scenarios/raft/drawn-padding';
import { changeEntry, commitBeforeChange, drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import { type Envelope, appendMessage, heartbeat, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { ascending } from '#kit/raft/conf-state';
import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

const STEPS = 60;
const WEIGHTS = { append: 4, commit: 4, apply: 2, ticks: 4, timeoutNow: 2, requestVote: 3, waitForLong: 1 };
const PROPERTY = 'campaigns of members';

export async function inputsOfFollower(context: ScenarioContext, draws: Draws): Promise<void> {
  const members = draws.some(NODE_IDS, draws.between(2, 5));
  const config = { id: members[0]!, members, changesMembers: true, electionTicks: 4, heartbeatTicks: 1 };
  const node = await NodeAmongFakes.of(context, config, drawStorage(context, draws, members));
  const follower = new ModelledFollower(node, draws, members[1]!);
  for (const _ of draws.steps('inputs of follower', STEPS)) {
    follower[draws.weighted(WEIGHTS)]();
    follower.compare();
  }
}

class ModelledFollower {
  /** The first members, and those after each change in the log. */
  private readonly configurations: { readonly index: number; readonly members: readonly number[] }[];
  private leaderTerm = 0;

  /** @param leader the member that leads every term, and is never removed */
  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly leader: number,
  ) {
    this.configurations = [{ index: 0, members: [...node.state.members] }];
  }

  /** Appends ordinary entries, or a change among them. The change may remove or add the node itself. */
  append(): void {
    const { node, draws, configurations } = this;
    const [envelope, last] = [this.fromLeader(), node.driver(node.id).node.lastEntry()];
    const drawCount = (): number => drawPadding(node.context, draws, 'entries of an append', 5);
    if (draws.oneIn(2)) {
      const entries = fillerEntries(envelope.term, last.index + 1, 1 + drawCount());
      node.receive(appendMessage(envelope, { ...last, entries }), PROPERTY);
      return;
    }
    const { members } = configurations.at(-1)!;
    const id = draws.oneIn(3) ? node.id : draws.oneOf(NODE_IDS.filter((each) => each !== this.leader));
    const change = members.includes(id) ? removeNode(id) : addNode(id);
    const { entries, index } = amongFillers(changeEntry(envelope.term, last.index + 1, change), drawCount);
    const changed = members.includes(id) ? members.filter((member) => member !== id) : ascending([...members, id]);
    configurations.push({ index, members: changed });
    node.receive(appendMessage(envelope, { ...last, entries, commit: commitBeforeChange(node.state.log) }), PROPERTY);
  }

  /** Commits the whole log, the last change, or all entries before that change. */
  commit(): void {
    const { index } = this.configurations.at(-1)!;
    const commit = this.draws.oneOf([this.node.status(this.node.id).lastIndex, index, Math.max(0, index - 1)]);
    this.node.receive(heartbeat(this.fromLeader(), commit), PROPERTY);
  }

  apply(): void {
    this.node.processReady();
  }

  /** At its timeout, a node forgets its leader, and campaigns if it may. */
  ticks(): void {
    const { node } = this;
    for (let left = this.draws.between(1, node.state.electionTimeout); left > 0; left--) {
      const { term, leader, electionElapsed, electionTimeout } = node.state;
      const isDue = electionElapsed + 1 >= electionTimeout;
      const expected = { term: isDue && this.mayCampaign() ? term + 1 : term, leader: isDue ? 0 : leader };
      node.tick(node.id);
      const what = `${this.describe()}. Tick ${electionElapsed + 1} of its timeout of ${electionTimeout} has passed`;
      node.expect(node.id, expected, PROPERTY, what);
      const elapsed = isDue ? 0 : electionElapsed + 1;
      checkEqual(node.state.electionElapsed, elapsed, PROPERTY, `${what}. Expected as electionElapsed`);
    }
  }

  timeoutNow(): void {
    const { node } = this;
    const { term } = node.state;
    // The target of a transfer has the leader's whole log, and so an entry of its term.
    if (node.driver(node.id).node.lastEntry().logTerm !== term || term !== this.leaderTerm) return;
    const expected = this.mayCampaign() ? ({ role: 'candidate', term: term + 1 } as const) : { term };
    node.receive(makeMessage(MessageType.MsgTimeoutNow, node.id, { from: this.leader, term }), 'timeout now');
    node.expect(node.id, expected, 'timeout now', `${this.describe()}. A MsgTimeoutNow has arrived`);
  }

  /** A node ignores only the request of a non-member, and only while it hears from its leader. */
  requestVote(): void {
    const { node, draws } = this;
    const { term, leader, electionElapsed, config, members } = node.state;
    const from = draws.oneOf([STRANGER, STRANGER, ...node.peers.slice(-1)]);
    const isIgnored = !members.includes(from) && leader !== 0 && electionElapsed < config.electionTicks;
    const last = node.driver(node.id).node.lastEntry();
    const ahead = {
      ...last,
      index: last.index === 0 ? 0 : last.index + drawPadding(node.context, draws, 'entries', 1),
    };
    const request = voteRequest({ from, to: node.id, term: term + 1 }, draws.oneOf([last, ahead, undefined]));
    node.receive(request, 'removed members');
    const what =
      `${this.describe()}. Its leader was ${leader}, and its electionElapsed ${electionElapsed} of ` +
      `${config.electionTicks}, when node ${from} requested its vote in term ${term + 1}`;
    node.expect(node.id, { term: isIgnored ? term : term + 1 }, 'removed members', what);
  }

  /** The node follows its leader for a long time, or is cut off. */
  waitForLong(): void {
    if (this.draws.oneIn(2)) this.node.followForLong(this.draws, this.fromLeader());
    else this.node.timeOutOften(this.draws);
  }

  compare(): void {
    const { node } = this;
    const { members } = this.configurations.findLast(({ index }) => index <= node.state.log.applied)!;
    node.expect(node.id, { members }, 'membership', this.describe());
    const found = Boolean(node.driver(node.id).node.mayCampaign());
    checkEqual(found, this.mayCampaign(), PROPERTY, `${this.describe()}. Expected mayCampaign to return`);
    node.flush();
  }

  private mayCampaign(): boolean {
    const { members, log } = this.node.state;
    const mustApply = this.configurations.some(({ index }) => log.applied < index && index <= log.committed);
    return members.includes(this.node.id) && !mustApply;
  }

  /** If the node has left the term of its leader, that leader has won a later one. */
  private fromLeader(): Envelope {
    const { id, state } = this.node;
    if (state.term > this.leaderTerm) this.leaderTerm = state.term + 1;
    return { from: this.leader, to: id, term: this.leaderTerm };
  }

  private describe(): string {
    const { id, members, applied, commit, lastIndex } = this.node.status(this.node.id);
    const changes = this.configurations.map(({ index }) => index).filter((index) => index > applied);
    return (
      `Node ${id} knows the members ${members.join(', ')}. It has applied entry ${applied}, committed ${commit} and ` +
      `appended ${lastIndex}. These unapplied entries are changes: ${changes.join(', ') || 'none'}`
    );
  }
}

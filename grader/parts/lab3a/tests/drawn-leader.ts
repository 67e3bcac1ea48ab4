/**
 * Goal: the rules of changes and transfers hold for any leader, however far its log is ahead of its commit index, its
 * host and its followers. Method: it gets random inputs, and is compared with a model after each of them.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawLogPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { changeEntry, drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import { appendRejection, appendResponse, vote, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import { check, checkAccepted, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { describeConfChange } from '#kit/raft/message';
import { ConfChange, ConfChangeType, type Message, MessageType } from '#kit/wire/raft';

const STEPS = 70;
const WEIGHTS = { write: 4, respond: 4, replicate: 3, apply: 5, change: 5, transfer: 2, ticks: 3, requestVote: 1 };
const ELECTION_TICKS = 4;
const TRANSFER: Property = 'leader transfer';

export async function inputsOfLeader(context: ScenarioContext, draws: Draws): Promise<void> {
  const members = draws.some(NODE_IDS, draws.between(2, 5));
  const storage = drawStorage(context, draws, members);
  // The leader inherits a change, which may be far from both ends of its uncommitted entries.
  const change = members.length > 2 ? removeNode(draws.oneOf(members)) : addNode(STRANGER + 1);
  const first = storage.truncated().index + storage.entries().length + 1;
  const entry = changeEntry(storage.hardState().term, first, change);
  const { entries, index } = amongFillers(entry, () => drawLogPadding(context, draws));
  storage.append(entries);
  const ticks = { electionTicks: ELECTION_TICKS, heartbeatTicks: 1 };
  const config = { ...ticks, id: members[0]!, members, changesMembers: true, checkQuorum: true };
  const leader = new ModelledLeader(await NodeAmongFakes.of(context, config, storage), draws, { index, change });
  // With a slow host, a backlog lasts for many inputs.
  const weights = draws.oneOf([WEIGHTS, { ...WEIGHTS, apply: 1 }]);
  for (const _ of draws.steps('inputs of leader', STEPS)) if (leader.leads()) await leader[draws.weighted(weights)]();
}

class ModelledLeader {
  /** The index of the first entry of the leader's term. */
  private readonly firstIndex: number;
  /** The highest index that each follower has acknowledged. */
  private readonly matches = new Map<number, number>();
  private commit: number;
  private target = 0;
  private transferTicks = 0;

  /** @param pending the change in the log that is not applied yet */
  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private pending: { readonly index: number; readonly change: ConfChange } | undefined,
  ) {
    this.firstIndex = this.lastIndex + 1;
    this.commit = node.state.log.committed;
    node.campaign(node.id);
    for (const from of node.peers) node.step(node.id, vote({ from, to: node.id, term: node.state.term }));
    this.compare('All members have voted for it', []);
  }

  leads(): boolean {
    return this.node.state.role === 'leader';
  }

  async write(): Promise<void> {
    const { node } = this;
    const propose = (): unknown => node.propose(node.id, bytesOf('x'));
    if (this.target !== 0) return checkRefused('NotLeader', TRANSFER, `${this.describe()}. A proposal`, propose);
    checkAccepted('proposing a change', `${this.describe()}. A proposal`, propose);
    node.proposeMany(this.draws, 5);
    this.compare('It has appended entries', []);
  }

  /** A follower, often the target of the transfer, acknowledges a part of the log, or rejects a probe. */
  respond(): void {
    const { node, draws, lastIndex, target } = this;
    if (node.peers.length === 0) return;
    const from = target !== 0 && draws.oneIn(2) ? target : draws.oneOf(node.peers);
    const { term } = node.state;
    if (this.matches.has(from) || !draws.oneIn(4))
      return this.acknowledge(from, draws.oneOf([lastIndex, lastIndex - 1, this.pending?.index ?? this.firstIndex]));
    const rejection = { ...appendRejection({ from, to: node.id, term }, lastIndex), logTerm: term - 1 };
    this.compare(`Node ${from} has rejected an append`, node.receive(rejection, TRANSFER));
  }

  /** Most followers acknowledge the whole log, or the entries up to the pending change. */
  replicate(): void {
    const index = this.draws.oneOf([this.lastIndex, Math.max(this.firstIndex, this.pending?.index ?? 0)]);
    for (const from of this.node.peers) if (!this.draws.oneIn(4)) this.acknowledge(from, index);
  }

  private acknowledge(from: number, index: number): void {
    const { node, lastIndex } = this;
    const catchesUp = from === this.target && this.matchOf(from) < index && index === lastIndex;
    this.matches.set(from, Math.max(index, this.matchOf(from)));
    const sent = node.receive(appendResponse({ from, to: node.id, term: node.state.term }, index), TRANSFER);
    this.compare(`Node ${from} has just acknowledged entry ${index}`, sent, catchesUp);
  }

  /** Proposes to add or remove a member or another node. */
  async change(): Promise<void> {
    const { node, draws, lastIndex } = this;
    const { members, log } = node.state;
    const id = draws.oneOf(draws.oneIn(2) ? members : NODE_IDS);
    const isUseless = draws.oneIn(4);
    const change = members.includes(id) === isUseless ? addNode(id) : removeNode(id);
    const call = `proposeConfChange: ${describeConfChange(change)}`;
    const what = `${this.describe()}. ${call}`;
    const data = ConfChange.encode(change).finish();
    const propose = (): unknown => node.handle(call, 'membership', (raft) => raft.proposeConfChange(change, data));
    if (this.target !== 0) return checkRefused('NotLeader', TRANSFER, what, propose);
    if (this.pending !== undefined || log.applied < this.firstIndex - 1)
      return checkRefused('ConfChangeRefused', 'one change at a time', what, propose);
    if (isUseless || (id === node.id && members.length <= 2))
      return checkRefused('ConfChangeRefused', 'proposing a change', what, propose);
    // A new leader may also wait until it has applied its no-op.
    if (log.applied < this.firstIndex) return;
    checkAccepted('proposing a change', what, propose);
    node.expect(node.id, { lastIndex: lastIndex + 1 }, 'proposing a change', what);
    this.pending = { index: lastIndex + 1, change };
    this.compare('It has proposed a change', []);
  }

  /** The host applies the committed entries of one ready. */
  apply(): void {
    const { node, pending } = this;
    const { members: before, term } = node.status(node.id);
    const others = [...before].filter((member) => member !== pending?.change.nodeId);
    const sent = node.processReady();
    if (pending === undefined || node.state.log.applied < pending.index)
      return this.compare('It handled a ready', sent);
    const { changeType, nodeId } = pending.change;
    const adds = changeType === ConfChangeType.AddNode;
    this.pending = undefined;
    this.matches.delete(nodeId);
    if (this.target === nodeId) this.target = 0;
    const event = `It has just applied entry ${pending.index}: ${describeConfChange(pending.change)}`;
    const what = `${this.describe()}. ${event}`;
    node.expect(node.id, { members: adds ? ascending([...others, nodeId]) : others }, 'membership', what);
    if (nodeId === node.id) return this.expectLeft(sent, term, what);
    const progress = node.state.progress.get(nodeId);
    const found = progress ? `match ${progress.match}, probing ${progress.probing}, active ${progress.active}` : 'none';
    const expected = adds ? 'match 0, probing true, active true' : 'none';
    checkEqual(found, expected, 'membership', `${what}. Expected as the progress of node ${nodeId}`);
    this.compare(event, sent);
  }

  private expectLeft(sent: readonly Message[], term: number, what: string): void {
    const { node } = this;
    node.expect(node.id, { role: 'follower', term, vote: node.id, leader: 0 }, 'removed leader', what);
    for (const id of node.peers) {
      const found = sent.findLast(({ to, msgType }) => to === id && msgType === MessageType.MsgHeartbeat)?.commit;
      const expected = Math.min(this.commit, this.matchOf(id));
      check(
        found !== undefined && found >= expected && found <= this.matchOf(id),
        'removed leader',
        () => `${what}. Expected a last heartbeat to node ${id} with commit ${expected}, found ${found ?? 'none'}.`,
      );
    }
  }

  /** A request for a non-member, or for the current target, changes nothing. */
  transfer(): void {
    const { node } = this;
    const target = this.draws.oneOf([STRANGER, ...node.peers]);
    const begins = target !== STRANGER && target !== this.target;
    if (begins) [this.target, this.transferTicks] = [target, 0];
    const sent = node.handle(`transferLeader to node ${target}`, TRANSFER, (raft) => raft.transferLeader(target));
    const isDue = begins && this.matchOf(target) === this.lastIndex;
    this.compare(`It was asked for a transfer to node ${target}`, sent, isDue);
  }

  /** A transfer ends after one to two election timeouts. */
  ticks(): void {
    const { node, draws } = this;
    if (this.target === 0) node.leadForLong(draws, 6);
    for (let left = draws.oneOf([1, ELECTION_TICKS - 1, 2 * ELECTION_TICKS]); left > 0; left--) {
      node.tickInOffice();
      const ticks = ++this.transferTicks;
      if (ticks >= 2 * ELECTION_TICKS || (ticks >= ELECTION_TICKS && node.state.transferTarget === 0)) this.target = 0;
      this.compare(`Its electionTicks is ${ELECTION_TICKS}, and its last transfer began ${ticks} ticks ago`, []);
    }
  }

  requestVote(): void {
    const { node } = this;
    const { term } = node.state;
    const last = node.driver(node.id).node.lastEntry();
    node.receive(voteRequest({ from: STRANGER, to: node.id, term: term + 1 }, last), 'removed members');
    const what = `${this.describe()}. Node ${STRANGER} has requested its vote in term ${term + 1}`;
    node.expect(node.id, { role: 'leader', term }, 'removed members', what);
  }

  /** @param isDue whether the event must cause a `MsgTimeoutNow` */
  private compare(event: string, sent: readonly Message[], isDue = false): void {
    const { node, target } = this;
    const { members, transferTarget } = node.state;
    const matches = members.map((id) => this.matchOf(id)).sort((left, right) => right - left);
    const onMajority = matches[Math.floor(members.length / 2)]!;
    if (onMajority >= this.firstIndex) this.commit = Math.max(this.commit, onMajority);
    const what = `${this.describe()}. ${event}`;
    node.expect(node.id, { role: 'leader', commit: this.commit }, 'membership', what, () => ({ unsafe: false }));
    checkEqual(transferTarget, target, 'end of a transfer', `${what}. Expected as transferTarget`);
    const prompted = sent.filter(({ msgType }) => msgType === MessageType.MsgTimeoutNow).map(({ to }) => to);
    const isAllowed = prompted.every((to) => to === target && this.matchOf(to) === this.lastIndex);
    check(
      isAllowed && (prompted.length > 0 || !isDue),
      TRANSFER,
      () =>
        `${what}. Expected ${isDue ? `a MsgTimeoutNow to node ${target}` : 'no MsgTimeoutNow'}, found one to: ` +
        `${prompted.join(', ') || 'no node'}.`,
    );
    node.flush();
  }

  private get lastIndex(): number {
    return this.node.status(this.node.id).lastIndex;
  }

  private matchOf(id: number): number {
    return id === this.node.id ? this.lastIndex : (this.matches.get(id) ?? 0);
  }

  private describe(): string {
    const { node, pending, target } = this;
    const matches = node.state.members.map((id) => `node ${id} up to ${this.matchOf(id)}`).join(', ');
    return (
      `Node ${node.id} leads a term that begins with entry ${this.firstIndex}, and has applied entry ` +
      `${node.state.log.applied}. The logs match: ${matches}` +
      (pending === undefined ? '' : `. Entry ${pending.index} is a change`) +
      (target === 0 ? '' : `. The target of its transfer is node ${target}`)
    );
  }
}

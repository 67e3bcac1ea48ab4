/**
 * Goal: elections, commits and changes follow the lab page in any configuration and any order of events. Method: one
 * voter of a random configuration campaigns and leads, in several terms. After each random input it is compared with a
 * model. Its host is slow, so an entry can stay committed but unapplied for a while.
 */
import { drawValue, printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { START } from '#grader/parts/scenarios/raft/changes';
import { drawLogPadding, drawPadding, fillerEntries } from '#grader/parts/scenarios/raft/drawn-padding';
import { appendResponse, entriesOf, heartbeatResponse, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import { check, checkAccepted, checkData, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { type DescribeSubject, withSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2 } from '#kit/raft/message';
import type { Progress } from '#kit/raft/state';
import { ConfChangeV2, ConfStateV2, EntryType, type Message, MessageType } from '#kit/wire/raft';

import {
  configurationAfter,
  drawChange,
  drawConfiguration,
  isJointMajority,
  mayRefuse,
  unlessRefused,
  votersOf,
} from './drawn-configurations';
import { LEAVE } from './joint-changes';
import { JOINT_CONFIG, checkWithMembers, storageWithConfiguration } from './joint-group';

const DECISIONS = purpose('joint: drawn decisions');
const CHANGES = purpose('joint: drawn changes');
const RUNS = 30;
const STEPS = 60;
const RARE_INPUTS = [
  { input: 'transfer', oneIn: 12 },
  { input: 'leadLaterTerm', oneIn: 20 },
  { input: 'compact', oneIn: 20 },
] as const;

const MAJORITIES: Property = 'joint majorities';
const JOINT_CHANGES: Property = 'joint changes';
const LEAVING: Property = 'leaders that leave';

/** Checks only elections and commits. The configuration never changes, so `maybeLeaveJoint` need not be written yet. */
export function checkDrawnDecisions(context: ScenarioContext): Promise<void> {
  return drawnRuns(context, DECISIONS, RUNS, async (draws) => {
    const leader = await JointLeader.start(context, draws, { ...drawConfiguration(draws), autoLeave: false });
    for (let attempt = 0; attempt < 3 && !leader.leads(); attempt++) leader.campaign(() => draws.oneIn(2));
    for (const _ of draws.steps('inputs', STEPS / 2)) {
      if (!leader.leads()) break;
      if (draws.oneIn(20)) leader.leadLaterTerm();
      else if (draws.oneIn(3)) leader.write();
      else leader.acknowledge();
    }
  });
}

export function checkDrawnChanges(context: ScenarioContext): Promise<void> {
  return drawnRuns(context, CHANGES, RUNS, async (draws) => {
    const leader = await JointLeader.start(context, draws, drawConfiguration(draws));
    leader.campaign(() => true);
    for (const _ of draws.steps('inputs of leader', STEPS)) {
      if (!leader.leads()) break;
      const input = draws.oneOf([
        'write',
        'acknowledge',
        'replicate',
        'replicate',
        'change',
        'change',
        'apply',
        'apply',
        'tick',
      ] as const);
      const rare = RARE_INPUTS.find(({ oneIn }) => draws.oneIn(oneIn));
      await leader[rare?.input ?? input]();
    }
  });
}

class JointLeader {
  /** The highest index that each other member has acknowledged. */
  private readonly matches = new Map<number, number>();
  private commit: number = START.index;
  /** The index of the last entry that the test has seen. */
  private lastIndex = 0;
  /** The index of the first entry of the leader's term. */
  private firstIndex = 0;
  /** The last entry that may be a pending membership change. */
  private pending: { readonly index: number; readonly change?: ConfChangeV2 } = { index: 0 };

  private constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private confState: ConfStateV2,
  ) {}

  /** Starts a node whose log ends with at least two uncommitted entries of an earlier term. */
  static async start(context: ScenarioContext, draws: Draws, confState: ConfStateV2): Promise<JointLeader> {
    const storage = storageWithConfiguration(ConfStateV2.fromPartial(confState));
    storage.append(entriesOf([START.term, START.term], START.index + 1));
    storage.append(fillerEntries(START.term, START.index + 3, drawLogPadding(context, draws, 4)));
    const config = {
      ...JOINT_CONFIG,
      id: draws.oneOf(votersOf(confState)),
      members: [],
      electionTicks: 3,
      heartbeatTicks: 1,
    };
    return new JointLeader(await NodeAmongFakes.of(context, config, storage), draws, confState);
  }

  leads(): boolean {
    return this.node.state.role === 'leader';
  }

  /** Runs an election in which the members respond in random order until it is decided. */
  campaign(grants: () => boolean): void {
    const { node, confState } = this;
    // A voter that is a majority by itself would win the first of many elections.
    if (!isJointMajority(confState, [node.id]) && drawPadding(node.context, this.draws, 'long phases', 8) > 0)
      node.timeOutOften(this.draws);
    const term = node.state.term + 1;
    const [granted, refused]: [number[], number[]] = [[node.id], []];
    const silent = this.draws.shuffled([...node.peers, STRANGER]);
    this.firstIndex = node.status(node.id).lastIndex + 1;
    node.campaign(node.id);
    for (;;) {
      const isLost = !isJointMajority(confState, [...granted, ...silent]);
      // A candidate that cannot win may wait for its timeout.
      const unelected = isLost && node.state.role !== 'candidate' ? 'follower' : 'candidate';
      const role = isJointMajority(confState, granted) ? 'leader' : unelected;
      const what =
        `${this.describe()} campaigns. It has the votes of the nodes ${granted.join(', ') || 'none'}. ` +
        `These have refused: ${refused.join(', ') || 'none'}`;
      node.expect(
        node.id,
        { role, term, vote: node.id, leader: role === 'leader' ? node.id : 0 },
        MAJORITIES,
        what,
        () => ({ unsafe: role !== 'leader' && this.leads() }),
      );
      if (isLost || role === 'leader') break;
      const [from, isGranted] = [silent.pop()!, grants()];
      (isGranted ? granted : refused).push(from);
      node.step(node.id, vote({ from, to: node.id, term }, !isGranted));
    }
    if (!this.leads()) return;
    // Take `pendingConfIndex` from the solution, because lab3a allows two values: the index of the new leader's first
    // entry, or the index before it.
    // A higher index means that the leader has already proposed to leave the joint configuration.
    const { pendingConfIndex } = node.state;
    this.pending = { index: pendingConfIndex > this.firstIndex ? this.firstIndex - 1 : pendingConfIndex };
    this.lastIndex = this.firstIndex;
    this.matches.clear();
    this.compare('was elected');
  }

  /** Deposes the leader and elects it again, unless its log has a change that it has not applied. */
  leadLaterTerm(): void {
    const { node, pending } = this;
    const { log, term } = node.state;
    if (node.peers.length === 0 || (pending.change !== undefined && pending.index > log.applied)) return;
    node.step(node.id, heartbeatResponse({ from: node.peers[0]!, to: node.id, term: term + 1 }));
    this.campaign(() => true);
  }

  compact(): void {
    const { node } = this;
    node.handle('compact', JOINT_CHANGES, (raft) => raft.compact(node.state.log.applied));
  }

  write(): void {
    if (this.node.state.transferTarget !== 0) return;
    this.lastIndex = this.node.propose(this.node.id, bytesOf('x')).index;
    this.compare(`proposed entry ${this.lastIndex}`);
    this.node.proposeMany(this.draws, 16);
    this.lastIndex = this.node.status(this.node.id).lastIndex;
  }

  acknowledge(
    from = this.draws.oneOf([...this.node.peers, STRANGER]),
    index = this.draws.between(this.commit, this.lastIndex),
  ): void {
    const { node, matches } = this;
    if (from !== STRANGER) matches.set(from, Math.max(index, matches.get(from) ?? 0));
    node.step(node.id, appendResponse({ from, to: node.id, term: node.state.term }, index));
    this.compare(`learned that node ${from} has the entries up to ${index}`);
  }

  /** Lets most members acknowledge the whole log. */
  replicate(): void {
    for (const from of this.node.peers) if (!this.draws.oneIn(5)) this.acknowledge(from, this.lastIndex);
  }

  /** Ticks the leader. All members respond first, so that it passes its quorum check. */
  tick(): void {
    const { node } = this;
    for (const from of node.peers) node.step(node.id, heartbeatResponse({ from, to: node.id, term: node.state.term }));
    node.tick(node.id);
    node.leadForLong(this.draws, 20);
    this.compare('ticked');
  }

  transfer(): void {
    const target = this.draws.oneOf(this.node.state.members);
    this.node.handle(`transferLeader to node ${target}`, JOINT_CHANGES, (raft) => raft.transferLeader(target));
    this.compare(`was asked to transfer its leadership to node ${target}`);
  }

  async change(): Promise<void> {
    const { node, draws, confState, pending } = this;
    const { transferTarget, log, term } = node.state;
    const change = { ...drawChange(draws, confState), context: drawValue(draws).slice(0, 3) };
    const call = `proposeConfChangeV2: ${describeConfChangeV2(change)}`;
    const transfers = transferTarget === 0 ? '' : `transfers to node ${transferTarget}, `;
    const what =
      `${this.describe()} ${transfers}has applied entry ${log.applied}, and entry ${pending.index} is the last one ` +
      `that may be a change. ${call}`;
    let entry = { index: 0, term: 0 };
    const propose = (): readonly Message[] =>
      node.handle(call, JOINT_CHANGES, (raft) => (entry = raft.proposeConfChangeV2(ConfChangeV2.fromPartial(change))));
    // With two changes that are not applied, nodes can be two configurations apart.
    const aboutSecondChange: DescribeSubject = () => ({
      unsafe: entry.index > 0 && pending.change !== undefined && pending.index > log.applied,
    });
    if (transferTarget !== 0) await checkRefused('NotLeader', JOINT_CHANGES, what, propose);
    else if (pending.index > log.applied || configurationAfter(confState, change) === undefined)
      await checkRefused('ConfChangeRefused', JOINT_CHANGES, what, propose, aboutSecondChange);
    else if (checkAccepted(JOINT_CHANGES, what, () => unlessRefused(mayRefuse(confState, change, node.id), propose))) {
      this.expectChange(change, what, change.context);
      const [expected, found] = [`${this.lastIndex}@${term}`, `${entry.index}@${entry.term}`];
      checkEqual(found, expected, JOINT_CHANGES, `${what}. Expected the index and term of its entry,`);
    }
    this.compare(`handled ${call}`);
  }

  /** Checks that the next entry of the log is this change. Without `context`, the entry may have any context. */
  private expectChange(change: ConfChangeV2, what: string, context?: Uint8Array): void {
    const index = ++this.lastIndex;
    const entry = this.node.state.log.entries.find((each) => each.index === index);
    const found = entry?.entryType === EntryType.EntryConfChangeV2 ? ConfChangeV2.decode(entry.data) : undefined;
    const expected = ConfChangeV2.fromPartial({ ...change, context: context ?? found?.context });
    checkData(found, expected, JOINT_CHANGES, `${what}. Expected in entry ${index}:`, (each) => {
      if (each === undefined) return 'no entry of type EntryConfChangeV2';
      return describeConfChangeV2(each) + (context === undefined ? '' : `, context ${printDistinctly(each.context)}`);
    });
    this.pending = { index, change };
  }

  /** The host applies the committed entries of one ready. */
  apply(): void {
    const { node, pending } = this;
    const { log, transferTarget, term, progress } = node.state;
    const wasPending = log.applied < pending.index;
    const before = new Map([...progress].map(([id, each]) => [id, { ...each, inflight: [...each.inflight] }]));
    const sent = node.processReady();
    const { applied } = node.state.log;
    const change = wasPending && pending.index <= applied ? pending.change : undefined;
    if (change === undefined) return this.compare(`applied the entries up to ${applied}`);
    this.confState = configurationAfter(this.confState, change)!;
    const event = `has just applied entry ${pending.index}: ${describeConfChangeV2(change)}`;
    const what = `${this.describe()} ${event}`;
    const lead = `Node ${node.id} applied a change: ${describeConfChangeV2(change)}. Expected:`;
    checkWithMembers(node.state, this.confState, JOINT_CHANGES, lead);
    const voters = votersOf(this.confState);
    if (!voters.includes(node.id)) return this.expectLeft(sent, term, what);
    node.expect(node.id, { role: 'leader', term }, LEAVING, `${what}. It still votes`);
    const [target, foundTarget] = [voters.includes(transferTarget) ? transferTarget : 0, node.state.transferTarget];
    check(
      foundTarget === target,
      JOINT_CHANGES,
      () => `${what}. Its transferTarget was ${transferTarget}. Expected ${target} now, found ${foundTarget}.`,
    );
    this.expectProgress(before, sent, what);
    this.compare(event);
  }

  /** Checks that the leader keeps its progress for each remaining member, even when a learner becomes a voter. */
  private expectProgress(before: ReadonlyMap<number, Progress>, sent: readonly Message[], what: string): void {
    const { node, matches } = this;
    for (const id of new Set([...before.keys(), ...node.peers])) {
      if (id === node.id) continue;
      const isMember = node.peers.includes(id);
      if (!isMember) matches.delete(id);
      const kept = before.get(id);
      // An append changes `next` and `inflight`, and the leader may already have sent one after the change.
      const mayHaveSent = kept === undefined || sent.some(({ to }) => to === id);
      const fields = ({ match, probing, active, next, inflight }: Progress) => ({
        match,
        probing,
        active,
        window: mayHaveSent ? undefined : { next, appends: inflight.length },
      });
      const print = (each: ReturnType<typeof fields> | undefined): string =>
        each === undefined
          ? 'none'
          : describeProgress(each) +
            (each.window ? `, next ${each.window.next}, ${quantity(each.window.appends, 'append')} in flight` : '');
      const fresh = { match: 0, next: 0, probing: true, inflight: [], active: true };
      const expected = isMember ? fields(kept ?? fresh) : undefined;
      const progress = node.state.progress.get(id);
      const who = !isMember ? 'is no member any more' : before.has(id) ? 'was a member before' : 'is a new member';
      const lead = `${what}. Node ${id} ${who}. Expected its progress:`;
      withSubject(
        () => ({ unsafe: isMember && progress !== undefined && progress.match > (matches.get(id) ?? 0) }),
        () => checkData(progress && fields(progress), expected, JOINT_CHANGES, lead, print),
      );
    }
  }

  private expectLeft(sent: readonly Message[], term: number, what: string): void {
    const { node, matches, commit } = this;
    node.expect(
      node.id,
      { role: 'follower', term, vote: node.id, leader: 0 },
      LEAVING,
      `${what}. It does not vote any more`,
    );
    for (const to of node.peers) {
      // The commit index in a heartbeat is capped at the receiver's match index.
      const expected = Math.min(commit, matches.get(to) ?? 0);
      const found = sent.findLast(
        (message) => message.to === to && message.msgType === MessageType.MsgHeartbeat,
      )?.commit;
      const has = `It steps down. Node ${to} has the entries up to ${matches.get(to) ?? 0}`;
      check(
        found !== undefined && found >= expected && found <= (matches.get(to) ?? 0),
        LEAVING,
        () =>
          `${what}. ${has}. Expected a last heartbeat to it with commit index ${expected}, found ${found ?? 'none'}.`,
        () => ({ unsafe: found !== undefined && found > (matches.get(to) ?? 0) }),
      );
    }
  }

  /**
   * Compares the leader with the model after an event: its commit index, and whether it has proposed to leave the joint
   * configuration.
   */
  private compare(event: string): void {
    const { node, confState } = this;
    const { transferTarget, log } = node.state;
    const what = `${this.describe()} ${event}`;
    if (confState.autoLeave && transferTarget === 0 && this.pending.index <= log.applied)
      this.expectChange(
        LEAVE,
        `${what}. It has applied every change, and transfers nothing, so it must propose to leave`,
      );
    node.expect(node.id, { role: 'leader', lastIndex: this.lastIndex }, JOINT_CHANGES, what);
    const matchOf = (id: number): number => (id === node.id ? this.lastIndex : (this.matches.get(id) ?? 0));
    const voters = votersOf(confState);
    for (const index of voters.map(matchOf)) {
      const holders = voters.filter((id) => matchOf(id) >= index);
      if (index >= this.firstIndex && isJointMajority(confState, holders)) this.commit = Math.max(this.commit, index);
    }
    const matches = node.state.members.map((id) => `node ${id} up to ${matchOf(id)}`).join(', ');
    node.expect(
      node.id,
      { commit: this.commit },
      MAJORITIES,
      `${what}. Its term begins with entry ${this.firstIndex}. The logs match: ${matches}`,
      // An entry that all voters have cannot be replaced, whatever its term is.
      () => ({ unsafe: log.committed > this.commit && voters.some((id) => matchOf(id) < log.committed) }),
    );
    node.flush();
  }

  private describe(): string {
    return `The configuration is: ${describeConfState(this.confState)}. Node ${this.node.id}`;
  }
}

function describeProgress({ match, probing, active }: Pick<Progress, 'match' | 'probing' | 'active'>): string {
  return `match ${match}, ${probing ? 'probing' : 'not probing'}, ${active ? 'active' : 'not active'}`;
}

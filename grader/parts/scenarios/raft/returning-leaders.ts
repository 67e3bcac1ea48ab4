/**
 * Goal: a node relies on nothing that a later term has made false. Method: no node restarts, and each round has three
 * terms. A leader reaches only a witness, a rival replaces its entries, and then it leads again. Meanwhile hosts are
 * busy, and values, messages and membership changes repeat. Every message comes from a real node, so every history is
 * possible. The invariants and `TrueClaims` are checked after each event.
 */
import { type TestCase, testCase } from '#grader/catalogue/test-case';
import { Draws } from '#grader/parts/scenarios/draws';
import { CLUSTER_INPUTS, raftSettings } from '#grader/parts/scenarios/settings';
import { GroupWatcher } from '#harness/checkers/raft/group-watcher';
import { MembersFromLog } from '#harness/checkers/raft/invariants/members-from-log';
import { PendingChanges } from '#harness/checkers/raft/invariants/pending-changes';
import { checkApplied, checkContents } from '#harness/checkers/raft/invariants/ready-order';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { purpose } from '#harness/simulation/choices/choices';
import { returnsReady } from '#harness/trace/describe-ready';
import { bytesOf } from '#kit/bytes';
import type { Ready } from '#kit/raft/ready';
import { type Message, MessageType } from '#kit/wire/raft';

import { addNode, foundersStorage, removeNode } from './changes';
import { MemberGroup } from './member-group';
import { ScriptedMember } from './scripted-member';
import { TrueClaims, checkNode } from './true-claims';

const HISTORIES = purpose('returning leaders');
/** The number of random choices that are reserved for each round. */
const STRIDE = 256;
/** The first campaign of a node that was cut off may only tell it the current term. */
const CAMPAIGNS_MAX = 2;
const PROPOSALS_MAX = 4;
/** The numbers of proposals before the action of the first term. A single one is half as likely as the others. */
const PROPOSAL_COUNTS = [0, 0, 1, 2, 2];

/** The last part whose code the nodes use. */
type Part = 'lab2aa' | 'lab2ab' | 'lab2ac' | 'lab3a';

type Action = 'propose' | 'heartbeat' | 'duplicate' | 'change' | 'transfer' | 'compact';
const ACTIONS = { propose: 4, heartbeat: 1, duplicate: 1 };
const LAB3A_ACTIONS = { change: 4, transfer: 2 };

type History = Readonly<{ part: Part; size: number; rounds: number; stream: number }>;
type Histories = Readonly<{ sizes: readonly number[]; rounds: number }>;

/** A case that runs once for each of the `sizes` of groups. Each run is a part. */
export function returningLeadersCase(part: Part, { sizes, rounds }: Histories): TestCase {
  const each = sizes.map((size, i) => ({ part, size, rounds, stream: i + 1 }));
  const title = 'When a leader returns, no node relies on what a term in between has made false';
  return testCase(title, playRounds, { each, onlyWith: CLUSTER_INPUTS, isPart: true });
}

/** Only in a group of five can a rival win without the leader and the witness, so a smaller one plays fewer rounds. */
async function playRounds(context: ScenarioContext, { part, size, rounds, stream }: History): Promise<void> {
  const draws = new Draws(context, HISTORIES, stream);
  const group = await WatchedGroup.of(context, part, size);
  const count = size === 5 ? rounds : Math.ceil(rounds / 3);
  for (const _ of draws.steps('rounds', count, STRIDE)) await new ThreeTerms(draws, group).run();
}

class ThreeTerms {
  private readonly leader: number;
  private readonly rival: number;
  /** In a group of two, this is the rival. */
  private readonly witness: number;
  private readonly withoutWitness: readonly number[];
  /** The node whose host is busy from the first term on. */
  private readonly busy: number | undefined;
  /** The leaders of this round all take this action. */
  private readonly action: Action;
  /** The last index of the leader before its action in the first term. */
  private actionIndex = 0;

  constructor(
    private readonly draws: Draws,
    private readonly group: WatchedGroup,
  ) {
    const [leader, rival, witness] = draws.shuffled(group.ids);
    this.leader = leader!;
    this.rival = rival!;
    this.witness = witness ?? rival!;
    this.withoutWitness = group.ids.filter((id) => id !== witness);
    this.busy = { nobody: undefined, witness, leader }[draws.weighted({ nobody: 2, witness: 2, leader: 1 })];
    this.action = group.part === 'lab3a' ? draws.weighted(LAB3A_ACTIONS) : draws.weighted(ACTIONS);
  }

  async run(): Promise<void> {
    const { group, busy } = this;
    await this.firstTerm();
    await this.rivalTerm();
    await this.thirdTerm();

    group.heal();
    if (busy !== undefined) group.resume(busy);
    for (const id of group.leaders()) await this.act(id, 'heartbeat');
    await group.settle();
  }

  private async firstTerm(): Promise<void> {
    const { draws, group, leader, witness, busy } = this;
    // Without appends, only a vote is worth keeping in the queue.
    if (busy === witness && group.part === 'lab2aa') group.pause(witness);
    await this.elect(leader, group.ids, group.ids);
    if (draws.oneIn(3)) await this.act(leader, this.action);
    if (busy === witness) group.pause(witness);
    group.connectOnly(...(group.ids.length < 5 && draws.oneIn(2) ? [leader] : [leader, witness]));
    // A queued acceptance misleads most if it reaches beyond the log of the third term.
    const proposals = busy === witness ? PROPOSALS_MAX : draws.oneOf(PROPOSAL_COUNTS);
    this.actionIndex = group.status(leader).lastIndex + proposals;
    await this.repeatAction(leader);
    // A tick lets the witness look at its log.
    group.tick(witness);
    if (busy === leader) {
      group.pause(leader);
      this.propose(leader);
    }
    if (busy === leader || (busy === witness && draws.oneIn(3))) group.holdReady(busy);
  }

  private async rivalTerm(): Promise<void> {
    const { draws, group, leader, rival, witness, withoutWitness } = this;
    const voters = group.ids.length === 5 ? withoutWitness : group.ids;
    // A busy witness cannot answer a probe, so it accepts an append of the third term only if it follows the rival.
    const usual = this.busy === witness ? group.ids : withoutWitness;
    const followers = { usual, oldLeader: [rival, leader], all: group.ids };
    await this.elect(rival, voters, followers[draws.weighted({ usual: 2, oldLeader: 1, all: 1 })]);
    if (draws.oneIn(2)) await this.act(rival, this.action);
    if (draws.oneIn(3)) await this.act(rival, group.part === 'lab3a' ? 'compact' : draws.weighted(ACTIONS));
  }

  private async thirdTerm(): Promise<void> {
    const { draws, group, leader, witness, withoutWitness } = this;
    // The witness can compete with the leader, or win and bring the replaced entries back.
    const next = draws.oneIn(6) ? witness : leader;
    if (draws.oneIn(group.part === 'lab2aa' ? 2 : 4)) group.campaign(witness);
    group.resume(next);
    const followers = draws.oneOf([group.ids, [leader, witness], [leader, this.rival]]);
    await this.elect(next, draws.oneOf([withoutWitness, group.ids]), followers);
    await this.repeatAction(next);
    if (draws.oneIn(2)) await this.act(next, draws.weighted(ACTIONS));
  }

  /** The node need not win. If it does, its first appends reach only `followers`. */
  private async elect(id: number, voters: readonly number[], followers: readonly number[]): Promise<void> {
    const { group } = this;
    const leads = (): boolean => group.status(id).role === 'leader';
    group.connectOnly(id, ...voters);
    for (let attempt = 0; attempt < CAMPAIGNS_MAX && !leads(); attempt++) {
      group.campaign(id);
      await group.settle(leads);
    }
    group.connectOnly(...followers);
    await group.settle();
  }

  /** Fills the log up first, because a node most easily confuses two actions at the same index. */
  private async repeatAction(id: number): Promise<void> {
    const missing = Math.min(this.actionIndex - this.group.status(id).lastIndex, PROPOSALS_MAX);
    for (let i = 0; i < missing; i++) await this.act(id, 'propose');
    await this.act(id, this.action);
  }

  private async act(id: number, action: Action): Promise<void> {
    const { draws, group, witness } = this;
    if (action === 'propose') this.propose(id);
    else if (action === 'heartbeat') group.tick(id, group.heartbeatTicks);
    else if (action === 'duplicate') this.repeatMessage(draws.oneOf([id, witness]));
    else if (action === 'compact') group.compact(id);
    else if (action === 'transfer') this.failTransfer(id, witness);
    else this.changeMember(id, draws.oneOf([witness, draws.oneOf(group.ids)]));
    await group.settle();
  }

  private propose(id: number): void {
    const { draws, group } = this;
    const { role, transferTarget } = group.driver(id).node.inspect();
    if (group.part === 'lab2aa' || role !== 'leader' || transferTarget !== 0) return;
    const { lastIndex } = group.status(id);
    const { index } = group.propose(id, bytesOf(draws.oneOf(['a', 'b'])));
    checkNode(id, group.status(id).lastIndex > lastIndex, 'proposals', () => {
      return `has accepted a proposal as entry ${index}. Expected a new entry, found that its log has not grown.`;
    });
  }

  private repeatMessage(id: number): void {
    const recent = this.group.sent.filter(({ to }) => to === id).slice(-12);
    if (recent.length > 0) this.group.step(id, this.draws.oneOf(recent));
  }

  /** An immediate `MsgTimeoutNow` is lost, so that the round continues with its leader. */
  private failTransfer(id: number, target: number): void {
    this.group.transfer(id, target);
    this.group.takeInFlight(({ msgType }) => msgType === MessageType.MsgTimeoutNow);
  }

  /** Adds a removed node again, or else removes `member`. Other tests check which changes a node refuses. */
  private changeMember(id: number, member: number): void {
    const { group } = this;
    const removed = group.ids.find((other) => !group.status(id).members.includes(other));
    try {
      group.proposeChange(id, removed === undefined ? removeNode(member) : addNode(removed));
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (code !== 'NotLeader' && code !== 'ConfChangeRefused') throw error;
    }
  }
}

class WatchedGroup extends MemberGroup {
  private readonly watcher: GroupWatcher;
  private readonly claims = new TrueClaims();
  /** The readies that busy hosts have taken, and have not finished. */
  private readonly held = new Map<number, Ready>();

  private constructor(
    context: ScenarioContext,
    members: readonly ScriptedMember[],
    readonly part: Part,
  ) {
    super(context, members);
    const more = part === 'lab3a' ? [new PendingChanges(), new MembersFromLog()] : [];
    this.watcher = new GroupWatcher((id) => this.driver(id).disk, more);
    for (const { driver } of members) this.checkNode(driver);
  }

  static async of(context: ScenarioContext, part: Part, size: number): Promise<WatchedGroup> {
    const ids = Array.from({ length: size }, (_, i) => i + 1);
    const changesMembers = part === 'lab3a';
    const uses = { replicates: part !== 'lab2aa', sendsSnapshots: changesMembers, changesMembers };
    const members: ScriptedMember[] = [];
    for (const id of ids) {
      const config = { ...raftSettings(context), ...uses, id, members: ids };
      members.push(await ScriptedMember.start(context, config, changesMembers ? foundersStorage(ids) : undefined));
    }
    return new WatchedGroup(context, members, part);
  }

  private get hasReadies(): boolean {
    return this.part === 'lab2ac' || this.part === 'lab3a';
  }

  /** Keeps the report short: `ids` can repeat a node, or name all nodes. */
  override connectOnly(...ids: readonly number[]): void {
    const connected = this.ids.filter((id) => ids.includes(id));
    if (connected.length === this.ids.length) this.heal();
    else super.connectOnly(...connected);
  }

  pause(id: number): void {
    if (this.busy.has(id)) return;
    this.busy.add(id);
    this.noteFault(() => `the host of node ${id} is busy, so its messages stay queued`);
  }

  holdReady(id: number): void {
    if (!this.hasReadies || !this.driver(id).node.hasReady()) return;
    const ready = this.call(id, 'ready', (node) => node.ready(), returnsReady);
    this.held.set(id, ready);
  }

  resume(id: number): void {
    if (!this.busy.delete(id)) return;
    this.noteFault(() => `the host of node ${id} continues`);
    this.handleOutput(id, this.driver(id));
  }

  protected override handleOutput(id: number, driver: RaftDriver): void {
    this.checkNode(driver);
    super.handleOutput(id, driver);
  }

  protected override checkNode(driver: RaftDriver): void {
    const state = driver.node.inspect();
    try {
      this.watcher.check({ state, incarnation: 1, isAlive: () => true });
      this.claims.check(state);
    } catch (error) {
      // A report must show the state that has failed the check.
      this.show(state.config.id);
      throw error;
    }
  }

  protected override takeMessages(driver: RaftDriver): readonly Message[] {
    if (!this.hasReadies) return driver.node.takeMessages();
    const { config, log } = driver.node.inspect();
    const held = this.held.get(config.id);
    this.held.delete(config.id);
    if (held !== undefined) this.finish(driver, held);
    const readies = driver.settle((ready) => {
      checkContents(config.id, ready, log);
      this.finish(driver, ready);
    });

    const missing = driver.unpersisted()?.entries[0];
    check(
      missing === undefined,
      'ready',
      () =>
        `Node ${config.id} has no more readies. ` +
        `Expected its whole log on the disk, found no ${missing!.index}@${missing!.term}.`,
      () => ({ actors: [`node ${config.id}`], unsafe: driver.skipsWrite() }),
    );
    return [held, ...readies].flatMap((ready) => ready?.messages ?? []);
  }

  private finish(driver: RaftDriver, ready: Ready): void {
    const { disk, node } = driver;
    disk.install(ready.snapshot);
    disk.persist(ready);
    checkApplied(node.inspect().config.id, ready.committedEntries, disk);
    driver.apply(ready.committedEntries);
    node.advance(ready);
    this.checkNode(driver);
  }
}

import { repeated } from '#grader/parts/scenarios/raft/fake-messages';
import { APPLIED_STATE, expectIndex } from '#grader/parts/scenarios/store/applied-state';
import { putOperation } from '#grader/parts/scenarios/store/commands';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { printRegion } from '#grader/parts/scenarios/store/read-disk';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING_MAX, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { frozen, share } from '#harness/simulation/own-data';
import { makeEntry } from '#kit/raft/message';
import type { StoreStatus } from '#harness/trace/vocabulary';
import type { WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import type { Callback } from '#kit/store/callback';
import { encodeCommand, refusal } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import { putApplyState, putRegion } from '#kit/store/records';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { ConfChange, type Entry, EntryType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type AdminResponse, type RaftCmdRequest } from '#kit/wire/raft-command';
import { addsToBatch, commandFacts } from '#harness/trace/record-facts';

import { expectAnswerOf, expectResponseTo } from './answer-fields';
import { ProposalBacklog, BacklogReads } from './backlog';
import { FakeRegionPeer } from './fake-region-peer';
import { PaddedCommands } from './padded-commands';
import { RegionValues } from './region-values';
import { adminFor, copyRegion } from './regions';

type Propose = (peer: RegionPeer, command: RaftCmdRequest, callback: Callback) => void;
type Proposer = 'proposeChangePeer' | 'proposeSplit' | 'transferLeader';

const PROPOSERS: Partial<Record<AdminCmdType, Proposer>> = {
  [AdminCmdType.ChangePeer]: 'proposeChangePeer',
  [AdminCmdType.Split]: 'proposeSplit',
  [AdminCmdType.TransferLeader]: 'transferLeader',
};

/** With the largest padding, the earlier operations of a batch have more than 16 MiB. */
const EARLIER_OPERATION = frozen(putOperation('e', 'of an earlier entry'.padEnd(1024)));

/** How far an entry can have come before it is applied. */
export const STAGES = ['appended', 'committed'] as const;
export type Stage = (typeof STAGES)[number];

/** The effects of a solution's function that applies an admin command. */
export interface Applied {
  readonly batch: readonly WriteOperation[];
  /** The records of the batch. */
  readonly tree: MemTree;
  readonly response: AdminResponse;
  /** Writes the batch and calls `afterWrite`. */
  readonly finish: () => Promise<void>;
}

/**
 * A store with fake peers whose regions change. It calls the solution's functions as the real host does.
 *
 * With padding, a write has many more keys when its epoch is checked, many proposals wait during each call, and the
 * batch of an admin command has the operations of many earlier entries. A case sees none of these.
 */
export class RegionStore {
  /** Fails the run if the last error of `checkEpoch` has changed. */
  private checkLastError = share({});
  private readonly backlogs = new Map<FakeRegionPeer, ProposalBacklog>();
  private readonly reads = new BacklogReads();
  private earlier: readonly WriteOperation[] | undefined;
  private readonly commands: PaddedCommands;

  private constructor(
    readonly scripted: ScriptedStore,
    readonly values: RegionValues,
    private readonly padding: (name: string, largest?: number) => number,
  ) {
    this.commands = new PaddedCommands(this.padding('other requests of a command', MANY));
  }

  /** @param largestPadding a lower limit, for a case with very many calls */
  static async start(context: ScenarioContext, { largestPadding = PADDING_MAX } = {}): Promise<RegionStore> {
    const scripted = await ScriptedStore.start(context, { isCrowded: false });
    const amount = (name: string, largest = PADDING_MAX): number =>
      padding(context, name, Math.min(largest, largestPadding));
    return new RegionStore(scripted, new RegionValues(context), amount);
  }

  get disk(): ScriptedStore['disk'] {
    return this.scripted.disk;
  }

  /** Creates a peer that leads term 1, and writes its records to this store's disk. */
  async peer(region: Region, storeId = 1): Promise<FakeRegionPeer> {
    const peer = this.host(new FakeRegionPeer(region, storeId));
    this.backlogs.set(peer, new ProposalBacklog(peer, this.padding('waiting proposals'), this.reads));
    await this.scripted.engine.write([putRegion(region), putApplyState(region.id, peer.applyState)], { sync: true });
    return peer;
  }

  /** Like `peer`, for a region from `values`. The peer's store and term have the values of this run, too. */
  async variedPeer(region: Region): Promise<FakeRegionPeer> {
    const peer = await this.peer(region, this.values.id(1));
    peer.raft.term = this.values.term(1);
    return peer;
  }

  /** The command for a peer from `variedPeer`. If terms vary, its header also names the peer and its term. */
  variedCommand({ region, self, raft: { term } }: FakeRegionPeer, request: AdminRequest): RaftCmdRequest {
    const command = adminFor(region, this.values.request(request));
    return term === 1 ? command : { ...command, header: { ...command.header!, peer: { ...self }, term } };
  }

  /** Connects a peer to the functions of the solution. */
  host(peer: FakeRegionPeer): FakeRegionPeer {
    peer.onCheck = (command) => this.callCheckEpoch(peer, frozen(peer.region), command);
    peer.onAdmin = (entry, command, batch) => this.applyAdmin(peer, entry, command, batch);
    this.scripted.notes.alsoShow(peer, () => describeRegions(peer));
    return peer;
  }

  /**
   * Calls the solution's `checkEpoch` with frozen arguments. In a store, an earlier error can still be on its way to
   * the sender, so the call must not change it.
   */
  checkEpoch(region: Region, command: RaftCmdRequest): RegionError | undefined {
    this.scripted.reportProgress();
    const padded = this.commands.pad(region, frozen(command));
    const error = this.callCheckEpoch(region, frozen(copyRegion(region)), frozen(padded));
    this.checkLastError('checkEpoch');
    if (error !== undefined) this.checkLastError = share({ 'an earlier error': error });
    return error;
  }

  private callCheckEpoch(
    subject: FakeRegionPeer | Region,
    region: Region,
    command: RaftCmdRequest,
  ): RegionError | undefined {
    return this.scripted.codeFor(subject).load('#labs/lab3b/epoch').checkEpoch(region, command);
  }

  proposeChangePeer(peer: FakeRegionPeer, command: RaftCmdRequest, what: string, property?: Property): FakeCallback {
    return this.propose(peer, command, 'proposeChangePeer', new FakeCallback(what, property));
  }

  proposeSplit(peer: FakeRegionPeer, command: RaftCmdRequest, what: string, property?: Property): FakeCallback {
    return this.propose(peer, command, 'proposeSplit', new FakeCallback(what, property));
  }

  transferLeader(peer: FakeRegionPeer, command: RaftCmdRequest, what: string, property?: Property): FakeCallback {
    return this.propose(peer, command, 'transferLeader', new FakeCallback(what, property));
  }

  /** Sends a command to the peer, which must be the leader. */
  request(peer: FakeRegionPeer, command: RaftCmdRequest, what: string, property?: Property): FakeCallback {
    const callback = new FakeCallback(what, property);
    const refused = this.callCheckEpoch(peer, frozen(peer.region), frozen(command));
    if (refused !== undefined) {
      callback.answer(refusal(peer.raft.term, refused));
      return callback;
    }
    const name = command.adminRequest && PROPOSERS[command.adminRequest.cmdType];
    if (name !== undefined) return this.propose(peer, command, name, callback);
    this.backlogOf(peer).whileProposing('proposeCommand', () => this.scripted.proposeFor(peer, command, callback));
    return callback;
  }

  /**
   * Sends a valid admin command many times. That is fast, because it has no backlog and notes, and ignores the answers.
   * @param afterEach is called after each attempt
   */
  repeatRequest(peer: FakeRegionPeer, command: RaftCmdRequest, times: number, afterEach?: () => void): void {
    const [propose, { onCall }] = [this.functionOf(peer, PROPOSERS[command.adminRequest!.cmdType]!), peer.raft];
    Object.assign(peer.raft, { onCall: () => undefined, isRepeating: true });
    for (let i = 0; i < times; i++) {
      this.scripted.reportProgress();
      propose(peer.view, command, { answer: () => undefined, outcomeUnknown: () => undefined });
      afterEach?.();
    }
    Object.assign(peer.raft, { onCall, isRepeating: false });
  }

  private functionOf(peer: FakeRegionPeer, name: Proposer): Propose {
    const code = this.scripted.codeFor(peer);
    if (name === 'proposeChangePeer') return code.load('#labs/lab3b/change-peer').proposeChangePeer;
    if (name === 'proposeSplit') return code.load('#labs/lab3b/split').proposeSplit;
    return code.load('#labs/lab3b/transfer-leader').transferLeader;
  }

  private backlogOf(peer: FakeRegionPeer): ProposalBacklog {
    return this.backlogs.get(peer) ?? new ProposalBacklog(peer, 0, this.reads);
  }

  private propose(peer: FakeRegionPeer, command: RaftCmdRequest, name: Proposer, callback: FakeCallback): FakeCallback {
    const { notes } = this.scripted;
    this.scripted.reportProgress();
    notes.proposes(peer, command, callback, name);
    const checkBytes = share({ 'peer.region': peer.region, command });
    const before = peer.raft.entries.length;
    this.backlogOf(peer).whileProposing(name, () => this.functionOf(peer, name)(peer.view, command, callback.view()));
    callback.mayTakeEffect = peer.raft.entries.length > before;
    checkBytes(name);
    notes.returned([peer], name);
    expectAnswerOf(peer, callback);
    return callback;
  }

  /** Directly calls the solution's function that applies the command. */
  apply(peer: FakeRegionPeer, request: NonNullable<RaftCmdRequest['adminRequest']>): Applied {
    const command = adminFor(peer.region, request);
    const { notes, engine } = this.scripted;
    const batch: WriteOperation[] = [];
    notes.calls(
      peer,
      () => `applyAdmin ${describeCommand(encodeCommand(command))}`,
      () => ({ method: 'applyAdmin', request: commandFacts(command) }),
    );
    const type = request.changePeer === undefined ? EntryType.EntryNormal : EntryType.EntryConfChange;
    const entry = makeEntry(peer.raft.term, peer.applyState.appliedIndex + 1, encodeCommand(command), type);
    const { response, afterWrite } = this.applyAdmin(peer, entry, command, batch);
    notes.returned([peer], () => addsToBatch(batch));
    const finish = async (): Promise<void> => {
      await engine.write(batch, { sync: false });
      notes.calls(
        peer,
        () => 'afterWrite',
        () => ({ method: 'afterWrite' }),
      );
      afterWrite?.();
      notes.returned([peer], 'afterWrite');
    };
    return { batch, tree: MemTree.empty().apply(batch), response, finish };
  }

  private applyAdmin(
    peer: FakeRegionPeer,
    entry: Entry,
    command: RaftCmdRequest,
    batch: WriteOperation[],
  ): AppliedAdmin {
    const checkBytes = share({ 'peer.region': peer.region, entry });
    const name = command.adminRequest?.split === undefined ? 'applyChangePeer' : 'applySplit';
    const earlier = this.padding('earlier operations in the batch');
    const whole = earlier === 0 ? batch : (this.earlier ??= repeated(EARLIER_OPERATION, earlier)).concat(batch);
    const applied = this.backlogOf(peer).whileApplying(name, () => this.callApply(peer, entry, command, whole));
    const own = whole.filter((operation) => operation !== EARLIER_OPERATION);
    const lead = 'An admin command was applied. Expected as the number of earlier operations in its batch';
    checkEqual(whole.length - own.length, earlier, APPLIED_STATE, lead);
    batch.splice(0, batch.length, ...own);
    checkBytes(name);
    // Requests can get the new region while the batch is written, so `afterWrite` must not change it.
    frozen(peer.region);
    expectResponseTo(command.adminRequest!, applied.response);
    return applied;
  }

  private callApply(
    peer: FakeRegionPeer,
    entry: Entry,
    { adminRequest }: RaftCmdRequest,
    batch: WriteOperation[],
  ): AppliedAdmin {
    const code = this.scripted.codeFor(peer);
    if (adminRequest?.changePeer !== undefined)
      return code.load('#labs/lab3b/change-peer').applyChangePeer(peer.view, entry, adminRequest.changePeer, batch);
    if (adminRequest?.split !== undefined)
      return code.load('#labs/lab3b/split').applySplit(peer.view, adminRequest.split, batch);
    return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} } };
  }

  /** Runs one round of readies, which appends the proposed entries. */
  handle(...peers: readonly FakeRegionPeer[]): Promise<void> {
    for (const peer of peers) this.backlogOf(peer).finish();
    return this.scripted.handle(...peers);
  }

  /** Checks that the peer has applied the first `count` entries of the case. */
  expectApplied(peer: FakeRegionPeer, count: number, when: string): void {
    const { lastIndex } = peer.raft.status();
    expectIndex(this.scripted, peer, lastIndex - peer.raft.entries.length + count, when);
  }

  /** Gets a change of peers as far as `stage`, without the solution's `proposeChangePeer`. */
  async leavePending(peer: FakeRegionPeer, request: AdminRequest, stage: Stage): Promise<void> {
    const { changeType, peer: target } = request.changePeer!;
    const change = ConfChange.fromPartial({ changeType, nodeId: target!.id });
    const { index, term } = peer.raft.proposeConfChange(change, encodeCommand(adminFor(peer.region, request)));
    peer.proposals.push({ index, term, callback: new FakeCallback('The earlier change of peers').view() });
    await this.handle(peer);
    if (stage === 'committed') peer.raft.commit();
  }

  /** Runs two rounds of readies, which commit and apply the proposed entries. */
  async commit(peer: FakeRegionPeer): Promise<void> {
    await this.handle(peer);
    peer.raft.commit();
    await this.handle(peer);
  }
}

/** What a fake peer tells the solution about its region and about other regions. */
function describeRegions({ region, self, hardStates, tombstones }: FakeRegionPeer): StoreStatus {
  const others = [
    ...[...hardStates].map(([id, { term, vote }]) => `region ${id} has term ${term} and vote ${vote}`),
    ...[...tombstones.keys()].map((id) => `region ${id} has a tombstone`),
  ];
  try {
    return { self: `peer ${self.id}`, 'peer.region': printRegion(region), 'on this store': others.join('; ') };
  } catch {
    // The solution may have left an invalid region there. The test's own checks report that.
    return {};
  }
}

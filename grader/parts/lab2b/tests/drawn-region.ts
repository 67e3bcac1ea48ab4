/** The events that a fake peer can meet between two rounds. Their commands and messages are drawn. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { COMPACT, drawWrite, header, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { largeEntry } from '#grader/parts/scenarios/store/extreme-data';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { fillerPuts } from '#grader/parts/scenarios/store/padded-writes';
import type { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { checkEqual, checkRefused } from '#harness/scenario/check';
import { MANY, among } from '#harness/scenario/padding';
import { MAX_KEY_BYTES } from '#kit/limits';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { adminCommand, encodeCommand, readCommand, writeCommand } from '#kit/store/command';
import { type Entry, MessageType } from '#kit/wire/raft';
import type { RaftCmdRequest, RaftRequestHeader } from '#kit/wire/raft-command';

import { proposeDirectly } from './one-round';
import { RegionModel, atRisk } from './region-model';

/** The padding of a region's events. */
export interface Sizes {
  /** The commands that arrive between two rounds. */
  readonly commands: number;
  /** The requests of a long command. */
  readonly requests: number;
  readonly valueKibibytes: number;
  readonly messages: number;
}

const SMALL: Sizes = { commands: 0, requests: 0, valueKibibytes: 0, messages: 0 };

const MESSAGE_TYPES = {
  leader: [MessageType.MsgHeartbeat, MessageType.MsgAppend],
  others: [MessageType.MsgHeartbeatResponse, MessageType.MsgAppendResponse, MessageType.MsgRequestVoteResponse],
};

export class DrawnRegion {
  readonly peer: FakePeer;
  readonly model: RegionModel;
  /** Whether the report shows each call of `proposeCommand`. That is too slow for thousands of calls. */
  showsProposals = true;
  /** The keys that this region changes. A long event changes most of them several times. */
  private readonly keys: readonly string[];
  /** The entries that the last leader has replaced. Another store can still have them. */
  private replaced: readonly Entry[] = [];

  constructor(
    private readonly store: ScriptedStore,
    private readonly draws: Draws,
    regionId: number,
    private readonly sizes = SMALL,
  ) {
    this.peer = new FakePeer(regionId);
    const count = 1 + Math.min(MANY, Math.max(sizes.commands, sizes.requests));
    this.keys = Array.from({ length: count }, (_, i) => `key ${i + 1} of region ${regionId}`);
    this.model = new RegionModel(store, this.peer, this.keys[0]!);
    if (regionId % 2 === 1) this.lead();
    else this.receive(this.fewCommands(), { isNewTerm: true });
  }

  drawWork(): void {
    const { draws } = this;
    const { raft } = this.peer;
    const follower = { nothing: 5, commands: 6, replace: 3, bringBack: 1, snapshot: 3, term: 1, vote: 1, lead: 2 };
    const leader = { ...follower, nothing: 12, commands: 20, snapshot: 1, lead: 0 };
    const event = draws.weighted(raft.role === 'leader' ? leader : follower);
    if (event === 'lead') this.lead();
    if (event === 'term') this.enterTerm();
    if (event === 'vote') this.vote();
    if (event === 'bringBack') this.bringBack();
    if (event === 'snapshot') this.restore(draws.below(this.uncommitted + 1));
    if (event === 'replace')
      this.receive(this.fewCommands(), { kept: draws.below(this.uncommitted + 1), isNewTerm: true });
    if (event === 'commands' || (event === 'snapshot' && draws.oneIn(2))) {
      if (raft.role === 'leader') this.propose(this.fewCommands());
      else this.receive(this.fewCommands());
    }
    if (draws.oneIn(2)) this.commit(draws.below(this.uncommitted + 1));
    if (draws.oneIn(2)) this.queueMessages();
  }

  get uncommitted(): number {
    const { commit, lastIndex } = this.peer.raft.status();
    return lastIndex - commit;
  }

  commit(count = this.uncommitted): void {
    this.peer.raft.commit(this.peer.raft.hardState.commit + Math.min(count, this.uncommitted));
  }

  lead(): void {
    this.peer.raft.lead(this.peer.raft.term + 1);
  }

  enterTerm(): void {
    this.peer.raft.follow(0, this.peer.raft.term + 1);
  }

  vote(): void {
    const { raft } = this.peer;
    if (raft.vote !== 0 || raft.leader !== 0) this.enterTerm();
    raft.vote = this.peer.on(2);
  }

  propose(commands: readonly RaftCmdRequest[]): void {
    const { peer } = this;
    for (const command of commands) {
      const before = peer.raft.entries.length;
      const what = `The command after entry ${before}@${peer.raft.term} of region ${peer.regionId}`;
      this.model.proposed(command, this.send(command, what), before);
    }
  }

  /** Sends each kind of command that must not enter the log. A leader also refuses while it transfers its role. */
  async refuse(): Promise<void> {
    const { peer } = this;
    const { raft } = peer;
    const before = [raft.entries.length, peer.proposals.length].join(' and ');
    const what = `while ${peer.proposals.length} proposals wait`;
    const large = this.largeWrite();
    for (const command of [this.longWrite(), large, readCommand(this.header())]) {
      const stale = { ...command, header: header(peer.regionId, 1) };
      if (raft.role === 'leader') this.send(stale, `A command for term 1, ${what}`).expectStale('term 1 has ended');
      // A read may share an earlier entry, so it need not notice a transfer.
      if (raft.role === 'leader' && command.requests[0]!.snap !== undefined) continue;
      raft.isTransferring = raft.role === 'leader';
      const named = this.send(command, `A command, ${what}`).expectNotLeader('Raft cannot accept it').leader?.id;
      const leader = raft.isTransferring ? 0 : raft.leader;
      checkEqual(named ?? 0, leader, 'not leader', `A command was refused, ${what}. Expected as the leader's id`);
      raft.isTransferring = false;
    }
    for (const [code, invalid] of [
      ['UnknownColumnFamily', putOperation('k', 'v', 'raft')],
      ['KeyTooLarge', putOperation('k'.repeat(MAX_KEY_BYTES + 1), 'v')],
    ] as const) {
      const send = (): unknown =>
        this.send({ ...large, requests: [...large.requests, ...writeRequest(invalid).requests] }, 'An invalid command');
      if (raft.role === 'leader') await checkRefused(code, 'impossible commands', `An invalid put, ${what}`, send);
    }
    const after = [raft.entries.length, peer.proposals.length].join(' and ');
    checkEqual(after, before, 'not leader', 'Commands were refused. Expected as the numbers of entries and proposals');
  }

  private send(command: RaftCmdRequest, what: string): FakeCallback {
    if (this.showsProposals) return this.store.propose(this.peer, command, what);
    const callback = new FakeCallback(what);
    proposeDirectly(this.store, this.peer, command, callback);
    return callback;
  }

  /**
   * The leader on store 2 sends entries.
   * @param kept the number of uncommitted entries that stay. Default: all
   */
  receive(commands: readonly RaftCmdRequest[], { kept = Infinity, isNewTerm = false } = {}): void {
    const { raft } = this.peer;
    const first = raft.hardState.commit + Math.min(kept, this.uncommitted) + 1;
    const term = raft.term + (isNewTerm ? 1 : 0);
    const encoded = new Map<RaftCmdRequest, Uint8Array>();
    const entries = commands.map((command, i) => {
      // An entry without data begins a term.
      if (i === 0 && isNewTerm) return makeEntry(term, first);
      if (!encoded.has(command)) encoded.set(command, encodeCommand(command));
      return this.model.remember(makeEntry(term, first + i, encoded.get(command)), command);
    });
    this.replaceWith(entries, term);
  }

  /** Figure 8 of the Raft paper: a new leader has the entries that the last one has replaced. */
  bringBack(): void {
    const { commit, term } = this.peer.raft.hardState;
    if ((this.replaced[0]?.index ?? 0) > commit) this.replaceWith(this.replaced, term + 1);
  }

  private replaceWith(entries: readonly Entry[], term: number): void {
    const { raft } = this.peer;
    this.replaced = raft.entries.slice(entries[0]!.index - 1);
    raft.follow(this.peer.on(2), term, entries);
  }

  /** A new leader sends a snapshot, whose last entry comes after `kept` uncommitted entries. */
  restore(kept: number): void {
    const { raft } = this.peer;
    const last = { index: raft.hardState.commit + kept + 1, term: raft.term + 1 };
    this.replaced = [];
    raft.restore(this.peer.on(2), last.term, last);
  }

  queueMessages(): void {
    const { draws, peer } = this;
    const { role, term } = peer.raft;
    for (let i = 0; i <= this.sizes.messages; i++) {
      const type = draws.oneOf(MESSAGE_TYPES[role === 'leader' ? 'leader' : 'others']);
      peer.raft.queue(makeMessage(type, peer.on(draws.between(2, 3)), { from: peer.self.id, term }));
    }
  }

  fewCommands(count = this.draws.between(1, 4)): RaftCmdRequest[] {
    return Array.from({ length: count }, () => this.drawCommand());
  }

  /** @param middle by default, a long and a large command */
  manyCommands(middle = this.acceptedAndRefused(this.longWrite(), this.largeWrite())): RaftCmdRequest[] {
    const half = 4 + Math.ceil(this.sizes.commands / 2);
    return [...this.fewCommands(half), ...middle, ...this.fewCommands(half)];
  }

  /** To save time, only every tenth command is drawn. The others are the same read. */
  wholeLog(): RaftCmdRequest[] {
    const read = readCommand(this.header());
    return Array.from({ length: 1 + this.sizes.commands }, (_, i) => (i % 10 === 0 ? this.drawCommand() : read));
  }

  /** The commands come twice, and `checkApply` refuses them one of the two times. */
  acceptedAndRefused(...commands: RaftCmdRequest[]): RaftCmdRequest[] {
    return [...commands.map(atRisk), adminCommand(this.header(), COMPACT), ...commands.map(atRisk)];
  }

  private drawCommand(): RaftCmdRequest {
    const { draws } = this;
    const commands = {
      write: () => this.smallWrite(),
      read: () => readCommand(this.header()),
      admin: () => adminCommand(this.header(), COMPACT),
    };
    const command = commands[draws.weighted({ write: 3, read: 1, admin: 2 })]();
    return draws.oneIn(3) ? atRisk(command) : command;
  }

  smallWrite(): RaftCmdRequest {
    return writeCommand(this.header(), [drawWrite(this.draws, this.keys), drawWrite(this.draws, this.keys)]);
  }

  longWrite(): RaftCmdRequest {
    const drawn = Math.min(MANY, this.sizes.requests);
    const batch = Array.from({ length: 1 + drawn }, () => drawWrite(this.draws, this.keys));
    return writeCommand(this.header(), among(batch, fillerPuts(this.sizes.requests - drawn), 'around'));
  }

  largeWrite(): RaftCmdRequest {
    const large = largeEntry(this.draws.oneOf(this.keys), this.sizes.valueKibibytes * 1024 + this.draws.below(9));
    return writeCommand(this.header(), [{ type: 'put', cf: 'default', ...large }]);
  }

  private header(): RaftRequestHeader {
    return header(this.peer.regionId);
  }
}

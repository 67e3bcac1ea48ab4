/**
 * Goal: a solution uses nothing that it remembers after that has become false. Method: one peer gets the same few
 * commands again and again, while leaders change, entries are replaced and snapshots arrive. Other tests check the form
 * of the answers, and how soon a lost command is refused.
 *
 * The model applies the committed writes to a tree in memory, and skips those for an old version of the region. After
 * each round, `round` compares the log, the data and the answers with it.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { APPLIED_STATE } from '#grader/parts/scenarios/store/applied-state';
import { drawWrite, header } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer, wholeRegion } from '#grader/parts/scenarios/store/fake-peer';
import { printCommands, printDatum, readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { isHarmfulLog } from '#harness/checkers/store/harm';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { makeEntry } from '#kit/raft/message';
import { encodeCommand, readCommand, writeCommand } from '#kit/store/command';
import { deleteEntry } from '#kit/store/records';
import { versionOf } from '#kit/store/region';
import { epochNotMatch } from '#kit/store/region-errors';
import type { Entry } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { READ_PROOF } from './late-reads';

const HISTORIES = purpose('repeated commands');
/**
 * `size` is the number of peers, and `lengths` the number of operations in each write. With fewer writes, each is
 * repeated sooner. Each kind has its own `stream` of random choices.
 */
export const HISTORY_KINDS = [
  { size: 3, lengths: [1] },
  { size: 3, lengths: [1, 1] },
  { size: 3, lengths: [1, 1, 1, 3] },
  { size: 2, lengths: [1, 1, 1, 3] },
  { size: 5, lengths: [1, 1, 1, 3] },
  { size: 3, lengths: [3, 3] },
].map((kind, i) => ({ ...kind, stream: i + 1 }));
const STEPS = 50;
const STEP_WEIGHTS = { follow: 1, followTwice: 1, restore: 1, repeatAfterSnapshot: 1, leadOrRequest: 5, request: 5 };

export async function repeatsCommands(context: ScenarioContext, kind: (typeof HISTORY_KINDS)[number]): Promise<void> {
  const draws = new Draws(context, HISTORIES, kind.stream);
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1, wholeRegion(1, kind.size))];
  const history = new CommandHistory(store, peer, draws, kind.lengths);
  for (const _ of draws.steps('steps', STEPS)) await history.step();
  await history.settle();
}

interface Waiting {
  readonly entry: Entry;
  readonly callback: FakeCallback;
  /** Only a read has it: the index of the first entry that was not sent when the read arrived. */
  readonly firstUnsent: number | undefined;
}

class CommandHistory {
  private readonly writes: readonly WriteBatch[];
  private readonly effects = new Map<Entry, { readonly batch: WriteBatch; readonly version: number }>();
  private waiting: Waiting[] = [];
  /** The entries that the last new leader has replaced. Another store can still have them. */
  private replaced: readonly Entry[] = [];
  /** The data and the region's version as of the entry `applied`. */
  private data = MemTree.empty();
  private version = 1;
  private applied = 0;
  /** The last index that the other stores can have from this leader. */
  private sent = 0;

  constructor(
    private readonly store: ScriptedStore,
    private readonly peer: FakePeer,
    private readonly draws: Draws,
    lengths: readonly number[],
  ) {
    this.writes = lengths.map((length) => Array.from({ length }, () => drawWrite(draws)));
    peer.raft.lead(1);
    peer.onSend = ({ entries }) => (this.sent = entries.at(-1)?.index ?? this.sent);
    peer.onInstall = (_, batch) => this.install(batch);
    peer.onCheck = (command) =>
      command.header?.regionEpoch !== undefined && versionOf(command.header) < versionOf(peer.region)
        ? epochNotMatch([peer.region])
        : undefined;
  }

  async step(): Promise<void> {
    const { draws, peer } = this;
    const kind = draws.weighted(STEP_WEIGHTS);
    if (kind === 'follow') this.follow();
    else if (kind === 'followTwice') await this.followTwice();
    else if (kind === 'restore') this.restore();
    else if (kind === 'repeatAfterSnapshot') await this.repeatAfterSnapshot();
    else if (kind === 'leadOrRequest' && peer.raft.role !== 'leader') await this.lead();
    else this.request();
    if (draws.oneIn(2)) this.commit({ left: draws.below(3) });
    if (draws.oneIn(2)) await this.round({ busyWrite: draws.below(4) });
  }

  /** Commits and applies all entries. */
  async settle(): Promise<void> {
    await this.round();
    this.commit({ left: 0 });
    await this.round();
  }

  private async repeatAfterSnapshot(): Promise<void> {
    const batch = this.draws.oneOf(this.writes);
    this.request(batch);
    await this.settle();
    this.restore();
    this.request(batch);
    await this.settle();
  }

  private async followTwice(): Promise<void> {
    this.follow();
    await this.round();
    this.follow();
  }

  /** Of two peers, neither can win or commit without the other. So neither loses an entry or needs a snapshot. */
  private get isPair(): boolean {
    return this.peer.region.peers.length === 2;
  }

  /** A client sends a write or a read to the leader, which is this peer or another one. */
  private request(batch = this.draws.oneIn(3) ? undefined : this.draws.oneOf(this.writes)): void {
    const { draws, peer } = this;
    const { raft } = peer;
    const isOutdated = raft.role !== 'leader' && this.version > 1 && draws.oneIn(2);
    const version = this.version - (isOutdated ? 1 : 0);
    const fields = { ...header(), regionEpoch: { confVer: 1, version } };
    const command = batch === undefined ? readCommand(fields) : writeCommand(fields, batch);
    if (raft.role === 'leader') this.propose(command, batch === undefined);
    else raft.append(encodeCommand(command));
    if (batch !== undefined) this.effects.set(raft.entries.at(-1)!, { batch, version });
  }

  private propose(command: RaftCmdRequest, isRead: boolean): void {
    const { raft } = this.peer;
    const before = raft.entries.length;
    const what = `The ${isRead ? 'read' : 'write'} after entry ${before}@${raft.term}`;
    const callback = this.store.propose(this.peer, command, what);
    const added = raft.entries.length - before;
    check(isRead || added === 1, 'one entry each', () => `${what}: expected one new entry, found ${added}.`);
    this.waiting.push({ entry: raft.entries.at(-1)!, callback, firstUnsent: isRead ? this.sent + 1 : undefined });
  }

  private async lead(): Promise<void> {
    const { raft } = this.peer;
    // An election takes at least one round.
    await this.round();
    this.sent = raft.entries.length;
    raft.lead(raft.term + 1);
  }

  /** Another peer wins. It keeps some of the uncommitted entries, or brings back those that were replaced. */
  private follow(): void {
    const { raft } = this.peer;
    const { commit, term } = raft.hardState;
    const known = raft.role === 'leader' ? this.sent : raft.entries.length;
    if (this.isPair && known < raft.entries.length) return;
    const returning = (this.replaced[0]?.index ?? 0) > commit && !this.draws.oneIn(4) ? this.replaced : [];
    const kept = this.isPair ? known : this.draws.between(commit, known);
    const entries = [...returning, makeEntry(term + 1, (returning.at(-1)?.index ?? kept) + 1)];
    this.replaced = raft.entries.slice(entries[0]!.index - 1, known);
    raft.follow(this.peer.on(this.isPair ? 2 : this.draws.between(2, 3)), term + 1, entries);
  }

  /** A new leader sends a snapshot, which contains other writes, and sometimes a split. */
  private restore(): void {
    const { draws, peer } = this;
    if (this.isPair) return;
    const { commit, term } = peer.raft.hardState;
    this.applied = commit + draws.between(3, 5);
    this.data = MemTree.empty().apply([drawWrite(draws), drawWrite(draws), drawWrite(draws)]);
    if (draws.oneIn(2)) this.version++;
    this.replaced = [];
    this.waiting = this.waiting.filter(({ entry, firstUnsent }) => (firstUnsent ?? entry.index) > this.applied);
    peer.raft.restore(peer.on(2), term + 1, { index: this.applied, term: term + 1 });
  }

  /** Does the work of lab2c. */
  private install(batch: WriteOperation[]): void {
    const { peer, version } = this;
    const { tree } = this.store.disk;
    for (const entry of readRegion(tree, 1).entries) batch.push(deleteEntry(1, entry.index));
    for (const { cf, key } of readData(tree)) batch.push({ type: 'delete', cf, key });
    for (const datum of readData(this.data)) batch.push({ type: 'put', ...datum });
    if (version > versionOf(peer.region))
      peer.region = { ...peer.region, endKey: Uint8Array.of(0xff - version), regionEpoch: { confVer: 1, version } };
  }

  /** @param left the number of entries that could be committed, but are not */
  private commit({ left }: { readonly left: number }): void {
    const { raft } = this.peer;
    const index = (raft.role === 'leader' ? this.sent : raft.entries.length) - left;
    if (index > raft.hardState.commit && raft.entries[index - 1]!.term === raft.term) raft.commit(index);
  }

  /** @param busyWrite the number of the round's write during which a request arrives. Default: none */
  private async round({ busyWrite = 0 } = {}): Promise<void> {
    const { store, peer } = this;
    if (!peer.raft.hasReady()) return;
    const log = [...peer.raft.entries];
    let writes = 0;
    store.engine.onWritten = () => {
      if (++writes === busyWrite) this.request();
    };
    if (peer.raft.role === 'leader') peer.raft.queueAppends();
    await store.handle(peer);
    this.expectLog(log);
    for (const entry of log.slice(this.applied, peer.raft.hardState.commit)) {
      const effect = this.effects.get(entry);
      if (effect?.version === this.version) this.data = this.data.apply(effect.batch);
      this.applied = entry.index;
    }
    checkSame(readData(store.disk.tree), readData(this.data), APPLIED_STATE, {
      print: (data) => data.map(printDatum).join(' ') || 'nothing',
      message: (expected, found) =>
        `The entries up to ${this.applied} were applied. Expected ${expected} on disk, found ${found}.`,
      about: alwaysUnsafe,
    });
    for (const one of this.waiting) this.expectAnswer(one);
    this.waiting = this.waiting.filter(({ entry }) => entry.index > this.applied);
  }

  /** Checks the entries that were not applied before this round. */
  private expectLog(log: readonly Entry[]): void {
    const records = readRegion(this.store.disk.tree, 1);
    const stored = records.entries.filter(({ index }) => index > this.applied);
    checkSame(stored, log.slice(this.applied), 'log on disk', {
      print: printCommands,
      message: (expected, found) => `After entry ${this.applied}, expected on disk: ${expected}. Found: ${found}.`,
      about: () => ({ unsafe: isHarmfulLog({ ...records, entries: log }, records) }),
    });
  }

  private expectAnswer({ entry, callback, firstUnsent }: Waiting): void {
    const { entries } = this.peer.raft;
    const isApplied = (index: number): boolean => index <= this.applied && entries[index - 1]!.term === entry.term;
    if (firstUnsent !== undefined && !isApplied(firstUnsent))
      check(
        callback.last?.hasReader !== true,
        READ_PROOF,
        () => `${callback.what} was answered, but no entry that this leader sent after the read arrived is committed.`,
      );
    else if (isApplied(entry.index)) callback.expectDone('its entry is committed and applied');
    else if (firstUnsent === undefined) callback.expectNotDone('its entry was not applied');
  }
}

/**
 * Goal: a peer does not delete entries that it has discarded earlier, whichever way it has discarded them. Method: one
 * peer gets compactions, stale commands and snapshots in a random order, and the deletes of each round are counted.
 * Each snapshot is far ahead of the log, so code that deletes from an old position exceeds the limit.
 */
import type { Peer } from '#cluster/store/peer';
import { Draws } from '#grader/parts/scenarios/draws';
import type { ScriptedCode } from '#grader/parts/scenarios/raft/scripted-node';
import { COMPACT, header } from '#grader/parts/scenarios/store/commands';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { describePeer } from '#harness/scenario/store/describe-peer';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import { purpose } from '#harness/simulation/choices/choices';
import { describeInput } from '#harness/trace/describe-ready';
import type { Property } from '#harness/verdict/property';
import type { WriteBatch } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { adminCommand, encodeCommand } from '#kit/store/command';
import { initialLog, putInitialPeer } from '#kit/store/initial-peer';
import { RAFT_COLUMN_FAMILY } from '#kit/store/layout';
import { encodeSnapshotRegion } from '#kit/store/snapshot-data';
import { type Message, MessageType } from '#kit/wire/raft';

import { snapshotMessage } from './compacted-log';
import { engineWith, loadPeer } from './load-peer';
import { REGION } from './store-disk';

const HISTORY = purpose('counted deletes');
const STEPS = 20;
/** How many entries a snapshot is ahead of the log. */
const SNAPSHOT_LEAD = 100;
/** The peer's log begins after this entry. All later entries have the term after it. */
const START = { index: initialLog().raftState.lastIndex, term: initialLog().raftState.lastTerm };
const TERM = START.term + 1;

/** The number of extra deletions that are tolerated: a solution may delete a few records that do not exist. */
export const DELETIONS_MORE = 20;

export function countDeletedEntries(batch: WriteBatch): number {
  return batch.filter(({ type, cf }) => type === 'delete' && cf === RAFT_COLUMN_FAMILY).length;
}

export async function deletesNoEntryAgain(context: ScenarioContext, code: ScriptedCode): Promise<void> {
  const draws = new Draws(context, HISTORY);
  const engine = await engineWith(putInitialPeer({ region: REGION, ...initialLog() }));
  const follower = new CountedFollower(code, engine, await loadPeer(code, engine.view()));
  for (const _ of draws.steps('compactions and snapshots', STEPS)) {
    const step = draws.weighted({ compaction: 3, staleCommand: 1, snapshot: 2 });
    if (step === 'compaction') await follower.compact();
    else if (step === 'staleCommand') await follower.receiveStaleCommand();
    else await follower.install();
  }
}

class CountedFollower {
  private readonly notes: SubjectNotes;
  private last = START;
  private truncatedIndex = START.index;

  constructor(
    private readonly code: ScriptedCode,
    private readonly engine: RecordedEngine,
    private readonly peer: Peer,
  ) {
    this.notes = code.subject('peer on store 1');
  }

  /** The command discards the log up to the entry before it. */
  async compact(): Promise<void> {
    const compactIndex = this.last.index + 1;
    await this.receiveCommand(compactIndex, TERM);
    this.truncatedIndex = compactIndex;
  }

  async receiveStaleCommand(): Promise<void> {
    await this.receiveCommand(START.index, START.term);
  }

  async install(): Promise<void> {
    const snapshot = { index: this.last.index + SNAPSHOT_LEAD, term: TERM };
    const members = REGION.peers.map(({ id }) => id);
    const message = snapshotMessage(TERM, { ...snapshot, members, data: encodeSnapshotRegion(REGION) });
    await this.round(message, 'installing a snapshot', `a snapshot as of entry ${snapshot.index} is installed`);
    this.last = snapshot;
    this.truncatedIndex = snapshot.index;
  }

  /** The leader sends an empty entry and a command after it. Both are committed. */
  private async receiveCommand(compactIndex: number, compactTerm: number): Promise<void> {
    const { index, term: logTerm } = this.last;
    const fields = { ...header(), regionEpoch: REGION.regionEpoch };
    const command = adminCommand(fields, { ...COMPACT, compactLog: { compactIndex, compactTerm } });
    const entries = [makeEntry(TERM, index + 1), makeEntry(TERM, index + 2, encodeCommand(command))];
    this.last = { index: index + 2, term: TERM };
    const append = { from: 2, term: TERM, index, logTerm, entries, commit: this.last.index };
    const what = `a command says to discard the entries up to ${compactIndex}`;
    await this.round(makeMessage(MessageType.MsgAppend, 1, append), 'compaction', what);
  }

  private async round(message: Message, property: Property, what: string): Promise<void> {
    const { engine, peer, notes, truncatedIndex } = this;
    const earlierWrites = engine.writes.length;
    notes.show(() => describePeer(peer));
    notes.call(() => `step: ${describeInput(message)}`);
    peer.raft.step(message);
    notes.call(() => 'handleReadies');
    await this.code.load('#labs/lab2b/handle-readies').handleReadies(engine.view(), [peer]);
    notes.show(() => describePeer(peer));
    const deleted = countDeletedEntries(engine.writes.slice(earlierWrites).flatMap(({ batch }) => batch));
    const length = this.last.index - truncatedIndex;
    check(
      deleted <= length + DELETIONS_MORE,
      property,
      () =>
        `A log has ${quantity(length, 'entry', 'entries')} after the truncated index ${truncatedIndex}, and ${what}. ` +
        `Expected no deletions of the entries that were discarded before, found ${quantity(deleted, 'deletion')}.`,
    );
  }
}

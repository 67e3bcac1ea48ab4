import { gradedTest, testCase } from '#grader/catalogue/define-test';
import type { Peer } from '#cluster/store/peer';
import { repeated } from '#grader/parts/scenarios/raft/fake-messages';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { ID_OFFSET, INDEX_OFFSET, type Position, TERM_OFFSET } from '#grader/parts/lab2a/tests/log-settings';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import { describePeer } from '#harness/scenario/store/describe-peer';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import type { WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { DurableApplyState } from '#kit/store/records';
import { putApplyState } from '#kit/store/records';
import { AdminCmdType } from '#kit/wire/raft-command';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { readEngine } from '#grader/parts/scenarios/store/read-disk';
import { addsToBatch } from '#harness/trace/record-facts';

import { compactingStores, compactsEverywhere } from './compaction-everywhere';
import { compactsDrawnLog } from './drawn-peer';
import { compactsBeforeLaterTerm, compactsLargeEntry, ignoresDistantCommand } from './extreme-peers';
import { engineWith, loadPeer } from './load-peer';
import { compactsLongLog } from './long-logs';
import { type PeerRecords, checkRecords, printPositions, readRecords } from './peer-records';
import { storeDisk } from './store-disk';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'compaction';

export const compactLog = gradedTest('lab2c', 'compact-log', {
  ...SNAPSHOT_DEFAULTS,
  title: 'Compaction discards only applied entries, in memory and on disk. The truncated index never decreases',
  points: 2,
  seeds: 5,
  settings: [ALL_FIELDS, INDEX_OFFSET, TERM_OFFSET, ID_OFFSET, LOG_PADDING],
  docsAnchor: 'compaction',
  casesAreParts: false,
  async cases(context) {
    const group = await compactingStores(context);
    const code = await loadCode(context);
    return [
      testCase('A command discards the entries up to its index, unless it is stale', () => stepByStep(code)),
      testCase('A peer that discards its whole log still knows its last entry', () => wholeLog(code.fresh())),
      testCase(
        'A compaction does not delete entries that were discarded before',
        (_, compactIndex: number) => costsLittle(code.fresh(), compactIndex),
        { each: [505, 500, 400] },
      ),
      testCase('One command can discard any number of entries', () => compactsLongLog(context, code.fresh())),
      testCase('Compaction works for any ids, indexes and terms', () => compactsDrawnLog(context, code.fresh()), {
        onlyWith: ALL_FIELDS,
      }),
      testCase('Every store compacts its log, and can restart from it', () => compactsEverywhere(context, group)),
      testCase('A very stale command discards nothing', () => ignoresDistantCommand(code), { onlyWith: ALL_FIELDS }),
      testCase('The truncated term is that of the last discarded entry', () => compactsBeforeLaterTerm(code), {
        onlyWith: ALL_FIELDS,
      }),
      testCase('One command can discard megabytes', () => compactsLargeEntry(code), { onlyWith: LOG_PADDING }),
    ];
  },
});

const TERMS = [1, 1, 1, 1, 2, 2, 2, 2, 3, 3];
const POSITIONS: readonly Position[] = TERMS.map((term, i) => ({ index: i + 1, term }));

/** Each step applies a command, and checks the log on disk and in memory. The third and fourth commands are stale. */
async function stepByStep(code: ScriptedCode): Promise<void> {
  const log = await CompactedLog.start(code, { appliedIndex: 9, truncatedIndex: 0, truncatedTerm: 0 });
  await log.compact(1, { truncatedIndex: 1 });
  await log.compact(4, { truncatedIndex: 4 });
  await log.compact(3, { truncatedIndex: 4 });
  await log.compact(4, { truncatedIndex: 4 });
  await log.compact(5, { truncatedIndex: 5 });
  await log.compact(9, { truncatedIndex: 9 });
  await log.restart();
}

/** Compacts the whole log. The index and term of its last entry (10 and 3) must remain known. */
async function wholeLog(code: ScriptedCode): Promise<void> {
  const log = await CompactedLog.start(code, { appliedIndex: 10, truncatedIndex: 4, truncatedTerm: 1 });
  await log.compact(2, { truncatedIndex: 4 });
  await log.compact(10, { truncatedIndex: 10 });
  await log.restart();
}

/**
 * Otherwise each compaction would take longer than the one before it. Two of the three first commands are stale. A
 * second command follows on the same peer.
 */
async function costsLittle(code: ScriptedCode, firstIndex: number): Promise<void> {
  const applyState = { appliedIndex: 510, truncatedIndex: 500, truncatedTerm: 1 };
  const engine = await engineWith(storeDisk({ terms: repeated(1, 510), applyState, commit: 510 }));
  const { applyCompactLog } = code.load('#labs/lab2c/compact-log');
  const peer = await loadPeer(code, engine.view());
  let what = 'A log has entries 501 to 510';
  for (const compactIndex of [firstIndex, 505]) {
    const batch: WriteOperation[] = [];
    applyCompactLog(peer, { compactIndex, compactTerm: 1 }, batch);
    await engine.write(batch, { sync: false });
    what += `, and a command says to discard the entries up to ${compactIndex}`;
    check(batch.length <= OPERATIONS_MAX, PROPERTY, () => {
      return (
        `${what}. Expected at most ${OPERATIONS_MAX} operations, because those up to 500 are not on disk; ` +
        `found ${batch.length}.`
      );
    });
  }
}

/** The maximum batch size for deleting 5 entries. It leaves room for state records and repeated deletions. */
const OPERATIONS_MAX = 20;

/** A log of ten entries. It records the steps applied to it, for failure messages. */
class CompactedLog {
  private readonly steps: string[] = [];
  private readonly notes: SubjectNotes;

  private constructor(
    private code: ScriptedCode,
    private readonly engine: RecordedEngine,
    private peer: Peer,
    private readonly before: MemTree,
  ) {
    this.notes = code.subject('peer on store 1');
  }

  static async start(code: ScriptedCode, applyState: DurableApplyState): Promise<CompactedLog> {
    const engine = await engineWith(storeDisk({ terms: TERMS, applyState, commit: 10 }));
    const log = new CompactedLog(code, engine, await loadPeer(code, engine.view()), await readEngine(engine));
    const { appliedIndex, truncatedIndex } = applyState;
    log.steps.push(`A log has entries ${truncatedIndex + 1} to 10, and those up to ${appliedIndex} are applied`);
    return log;
  }

  /** Applies the command as lab2b does: in one batch with the apply state. */
  async compact(compactIndex: number, expected: { readonly truncatedIndex: number }): Promise<void> {
    const { applyCompactLog } = this.code.load('#labs/lab2c/compact-log');
    const batch: WriteOperation[] = [];
    this.notes.show(() => describePeer(this.peer));
    this.notes.call(
      () => `applyCompactLog to ${compactIndex}`,
      () => ({ method: 'applyCompactLog' }),
    );
    const response = applyCompactLog(this.peer, { compactIndex, compactTerm: TERMS[compactIndex - 1]! }, batch);
    this.notes.result(() => addsToBatch(batch));
    this.notes.show(() => describePeer(this.peer));
    batch.push(putApplyState(this.peer.regionId, this.peer.applyState));
    await this.engine.write(batch, { sync: false });
    this.steps.push(
      `${this.steps.length > 1 ? 'then ' : ''}a command says to discard the entries up to ${compactIndex}`,
    );
    const isAnswer = response?.cmdType === AdminCmdType.CompactLog;
    check(isAnswer, PROPERTY, () => `${this.what}. Expected an answer to CompactLog, found ${printObject(response)}.`);
    await this.expect(expected.truncatedIndex);
  }

  private get what(): string {
    return this.steps.join(', ');
  }

  private async expect(truncatedIndex: number): Promise<void> {
    const [tree, before] = [await readEngine(this.engine), readRecords(this.before, 1)];
    const entries = POSITIONS.slice(truncatedIndex);
    const applyState = { ...before.applyState, truncatedIndex, truncatedTerm: TERMS[truncatedIndex - 1]! };
    this.expectRecords(readRecords(tree, 1), { ...before, applyState, entries }, 'on disk');
    this.expectInMemory(entries);
    this.expectRecords(readRecords(tree, 2), readRecords(this.before, 2), 'of another region');
  }

  private expectRecords(found: PeerRecords, expected: PeerRecords, where: string): void {
    checkRecords(found, expected, PROPERTY, (name) => `${this.what}. Expected ${name} ${where}`);
  }

  /** The log in memory. The first index whose term Raft still knows is the last compacted entry. */
  private inMemory(): Position[] {
    const { raft } = this.peer;
    const known = POSITIONS.map(({ index }) => ({ index, term: raft.termAt(index)! })).filter(
      ({ term }) => term !== undefined,
    );
    return raft.termAt(0) === undefined ? known.slice(1) : known;
  }

  private expectInMemory(entries: readonly Position[]): void {
    checkSame(this.inMemory(), entries, PROPERTY, {
      print: printPositions,
      message: (expected, found) => `${this.what}. Expected the entries in memory: ${expected}. Found: ${found}.`,
    });
  }

  /** Loads the peer from its disk, as a restarting store does. */
  async restart(): Promise<void> {
    const before = this.inMemory();
    this.code = this.code.fresh();
    this.peer = await loadPeer(this.code, this.engine.view());
    this.steps.push('then the store restarts');
    this.expectInMemory(before);
    checkEqual(this.peer.status().lastIndex, 10, PROPERTY, `${this.what}. Expected the last index:`, '. Found:');
  }
}

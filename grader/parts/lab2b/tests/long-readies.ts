/**
 * Goal: the rules of applying also hold in a ready with a whole log. Method: the hard commands of the small cases come
 * before, between and behind plain ones, and a model says what each of them must do.
 */
import { APPLIED_STATE, expectNoReaders } from '#grader/parts/scenarios/store/applied-state';
import { checkSameData } from '#grader/parts/scenarios/store/check-data';
import { COMPACT, header, putOperation, readRequest } from '#grader/parts/scenarios/store/commands';
import { FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import {
  PLACES,
  type PlaceName,
  fillerPuts,
  inAllPlaces,
  rewrites,
  rewrittenData,
} from '#grader/parts/scenarios/store/padded-writes';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { makeEntry } from '#kit/raft/message';
import { adminCommand, encodeCommand, writeCommand } from '#kit/store/command';
import { epochNotMatch } from '#kit/store/region-errors';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { expectLog, handleAtOnce, proposeDirectly, storedApplyState } from './one-round';

/** A plain solution compares each entry with each waiting proposal, so a leader gets fewer entries than a follower. */
const PUTS_MAX = 550;

interface Step {
  /** `checkApply` rejects a stale command, once the admin command before it has taken its first key from the region. */
  readonly kind: 'write' | 'read' | 'admin' | 'stale' | 'no-op';
  readonly batch?: readonly WriteOperation[];
}

function hardSteps(place: PlaceName): Step[] {
  const [first, second, third] = rewrites(place);
  const lost = (value: string): WriteOperation => putOperation(`${place} lost`, value);
  return [
    { kind: 'write', batch: first },
    { kind: 'read' },
    { kind: 'write', batch: [lost('accepted'), putOperation(`${place} admin`, 'replaced by applyAdmin')] },
    { kind: 'admin', batch: [putOperation(`${place} admin`, 'by applyAdmin'), ...second] },
    { kind: 'stale', batch: [lost('refused')] },
    { kind: 'no-op' },
    { kind: 'write', batch: third },
    { kind: 'stale', batch: [lost('refused again'), ...first] },
  ];
}

/** A follower catches up: one ready has a snapshot, and a whole log of committed entries after it. */
export async function followerAppliesLongReady(context: ScenarioContext): Promise<void> {
  const fillers = fillerPuts(padding(context, 'other entries')).map((put): Step => ({ kind: 'write', batch: [put] }));
  const round = await LongRound.start(context, inAllPlaces(hardSteps, fillers), 1);
  const { peer } = round;
  const entries = round.commands.map((command, i) => makeEntry(2, i + 2, command && encodeCommand(command)));
  peer.raft.restore(peer.on(2), 2, { index: 1, term: 1 });
  peer.raft.follow(peer.on(2), 2, entries);
  await round.commitAndApply(`A follower had a snapshot and ${entries.length} committed entries in one ready`);
}

/** A client waits for each command. A read may share the entry before it, so it follows only writes that succeed. */
export async function leaderAppliesLongReady(context: ScenarioContext): Promise<void> {
  const puts = fillerPuts(padding(context, 'other puts and reads', PUTS_MAX));
  const fillers = puts.map((put): Step[] => [{ kind: 'write', batch: [put] }, { kind: 'read' }]);
  const steps = inAllPlaces((place) => hardSteps(place).map((step) => [step]), fillers).flat();
  const round = await LongRound.start(context, steps, 0);
  round.proposeAll();
  await round.commitAndApply(`A leader had ${round.peer.raft.entries.length} committed entries in one ready`);
  round.expectAnswers();
}

class LongRound {
  readonly peer = new FakePeer(1);
  /** The command of each step. A no-op has none. */
  readonly commands: readonly (RaftCmdRequest | undefined)[];
  private readonly waiting: { readonly step: Step; readonly callback: FakeCallback }[] = [];
  private readonly readers = new Set<EngineSnapshot | undefined>();
  private readonly admins: readonly Step[];
  private readonly calls = { applyAdmin: 0, afterWrite: 0 };
  /** The index of the last entry whose `afterWrite` was called, or whose client was answered. */
  private finishedIndex = 0;

  private constructor(
    private readonly store: ScriptedStore,
    private readonly steps: readonly Step[],
    private readonly snapshotIndex: number,
  ) {
    this.commands = steps.map(commandOf);
    this.admins = steps.filter(({ kind }) => kind === 'admin');
    this.hostPeer();
  }

  static async start(context: ScenarioContext, steps: readonly Step[], snapshotIndex: number): Promise<LongRound> {
    const store = await ScriptedStore.start(context);
    await store.engine.write(rewrittenData(), { sync: true });
    return new LongRound(store, steps, snapshotIndex);
  }

  private hostPeer(): void {
    const { peer, calls } = this;
    const lostKeys: Uint8Array[] = [];
    peer.onCheck = ({ requests: [first] }) => {
      const isLost = lostKeys.some((key) => first?.put !== undefined && equalBytes(first.put.key, key));
      return isLost ? epochNotMatch([peer.region]) : undefined;
    };
    peer.onAdmin = ({ index }, _, batch) => {
      const { appliedIndex } = peer.applyState;
      check(
        appliedIndex === index - 1 || appliedIndex === index,
        APPLIED_STATE,
        () =>
          `applyAdmin was called for entry ${index}. Expected the applied index ${index - 1} or ${index} in ` +
          `\`applyState\` of the peer then, found ${appliedIndex}.`,
      );
      lostKeys.push(bytesOf(`${PLACES[calls.applyAdmin]} lost`));
      batch.push(...(this.admins[calls.applyAdmin++]?.batch ?? []));
      peer.applyState = { ...peer.applyState, truncatedTerm: calls.applyAdmin };
      const afterWrite = (): void => {
        calls.afterWrite++;
        this.expectTurn(index, 'afterWrite');
      };
      return { response: { cmdType: AdminCmdType.CompactLog, compactLog: {} }, afterWrite };
    };
  }

  proposeAll(): void {
    const { store, peer } = this;
    for (const [i, step] of this.steps.entries()) {
      const command = this.commands[i];
      if (command === undefined) {
        peer.raft.append();
        continue;
      }
      const callback = new FakeCallback(`Command ${i + 1} of ${this.steps.length}`);
      proposeDirectly(store, peer, command, callback);
      // A read may share the entry before it.
      const index = peer.raft.entries.length;
      callback.onAnswer = (reader) => {
        if (step.kind === 'read') this.readers.add(reader);
        this.expectTurn(index, 'The answer');
      };
      this.waiting.push({ step, callback });
    }
  }

  /** Answers and calls of `afterWrite` come after the write, in the order of the entries. */
  private expectTurn(index: number, what: string): void {
    const { appliedIndex } = storedApplyState(this.store, this.peer);
    check(
      appliedIndex >= index,
      ONE_ANSWER,
      () => `${what} for entry ${index} came before its write: the applied index on disk was ${appliedIndex}.`,
    );
    check(
      index >= this.finishedIndex,
      ONE_ANSWER,
      () => `${what} for entry ${index} came after entry ${this.finishedIndex}. Expected the order of the entries.`,
    );
    this.finishedIndex = index;
  }

  async commitAndApply(what: string): Promise<void> {
    const { store, peer, admins, calls } = this;
    const effects = this.steps.flatMap(({ kind, batch }) => (kind === 'write' || kind === 'admin' ? batch! : []));
    const expected = store.disk.tree.apply(effects);
    peer.raft.commit();
    await handleAtOnce(store, peer, what);
    expectLog(store, peer, what, this.snapshotIndex);
    for (const [name, count] of Object.entries(calls))
      checkEqual(count, admins.length, APPLIED_STATE, `${what}. Expected as the number of calls of ${name}`);
    checkSameData(store.disk.tree, expected, APPLIED_STATE, `${what}, of which some change the same keys`);
    const { appliedIndex, truncatedTerm } = storedApplyState(store, peer);
    const lead = `${what}. Expected as the applied index on disk`;
    checkEqual(appliedIndex, peer.raft.entries.length, APPLIED_STATE, lead);
    const kept = `${what}, and applyAdmin changed the truncated term. Expected as that term on disk`;
    checkEqual(truncatedTerm, admins.length, APPLIED_STATE, kept, ', found', alwaysUnsafe);
    expectNoReaders(store, what);
  }

  expectAnswers(): void {
    for (const { step, callback } of this.waiting) {
      if (step.kind === 'stale') callback.expectError('epochNotMatch', 'checkApply returns this error for it');
      else callback.expectDone('its entry is committed and applied');
    }
    const reads = this.steps.filter(({ kind }) => kind === 'read').length;
    this.readers.delete(undefined);
    const what = `${reads} reads were applied in one round. Expected as the number of different readers`;
    checkEqual(this.readers.size, reads, 'one reader per answer', what);
    const left = 'All commands were applied. Expected as the length of peer.proposals';
    checkEqual(this.peer.proposals.length, 0, ONE_ANSWER, left);
  }
}

function commandOf({ kind, batch }: Step): RaftCmdRequest | undefined {
  if (kind === 'no-op') return undefined;
  if (kind === 'read') return readRequest();
  return kind === 'admin' ? adminCommand(header(), COMPACT) : writeCommand(header(), batch!);
}

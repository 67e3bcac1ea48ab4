/**
 * Goal: the rules of applying also hold in a ready with a whole log. Method: the hard commands of the small cases come
 * before, between and behind plain ones, and a model says what each of them must do.
 */
import {
  APPLIED_STATE,
  expectAppliedUpTo,
  expectIndex,
  expectNoReaders,
} from '#grader/parts/scenarios/store/applied-state';
import { checkSameData } from '#grader/parts/scenarios/store/check-data';
import { COMPACT, header, putOperation, readRequest } from '#grader/parts/scenarios/store/commands';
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
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { makeEntry } from '#kit/raft/message';
import { adminCommand, encodeCommand, writeCommand } from '#kit/store/command';
import { epochNotMatch } from '#kit/store/region-errors';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { expectLog, handleAtOnce, storedApplyState } from './one-round';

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
  const steps = inAllPlaces(hardSteps, fillers);
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  await store.engine.write(rewrittenData(), { sync: true });
  const admins = steps.filter(({ kind }) => kind === 'admin');
  const calls = hostAdmins(peer, admins);
  const entries = steps.map(commandOf).map((command, i) => makeEntry(2, i + 2, command && encodeCommand(command)));
  peer.raft.restore(peer.on(2), 2, { index: 1, term: 1 });
  peer.raft.follow(peer.on(2), 2, entries);
  peer.raft.commit();

  const effects = steps.flatMap(({ kind, batch }) => (kind === 'write' || kind === 'admin' ? batch! : []));
  const expected = store.disk.tree.apply(effects);
  const what = `A follower had a snapshot and ${entries.length} committed entries in one ready`;
  await handleAtOnce(store, peer, what);
  expectLog(store, peer, what, 1);
  for (const [name, count] of Object.entries(calls))
    checkEqual(count, admins.length, APPLIED_STATE, `${what}. Expected as the number of calls of ${name}`);
  checkSameData(store.disk.tree, expected, APPLIED_STATE, `${what}, of which some change the same keys`);
  expectIndex(store, peer, peer.raft.entries.length, what);
  const kept = `${what}, and applyAdmin changed the truncated term. Expected as that term on disk`;
  checkEqual(storedApplyState(store, peer).truncatedTerm, admins.length, APPLIED_STATE, kept, ', found', alwaysUnsafe);
  expectNoReaders(store, what);
}

/** Does the work of later labs for the admin commands. @returns the numbers of calls, which it keeps up to date */
function hostAdmins(peer: FakePeer, admins: readonly Step[]): Record<'applyAdmin' | 'afterWrite', number> {
  const calls = { applyAdmin: 0, afterWrite: 0 };
  const lostKeys: Uint8Array[] = [];
  peer.onCheck = ({ requests: [first] }) => {
    const isLost = lostKeys.some((key) => first?.put !== undefined && equalBytes(first.put.key, key));
    return isLost ? epochNotMatch([peer.region]) : undefined;
  };
  peer.onAdmin = ({ index }, _, batch) => {
    expectAppliedUpTo(peer, index);
    lostKeys.push(bytesOf(`${PLACES[calls.applyAdmin]} lost`));
    batch.push(...(admins[calls.applyAdmin++]?.batch ?? []));
    peer.applyState = { ...peer.applyState, truncatedTerm: calls.applyAdmin };
    const response = { cmdType: AdminCmdType.CompactLog, compactLog: {} };
    return { response, afterWrite: () => void calls.afterWrite++ };
  };
  return calls;
}

function commandOf({ kind, batch }: Step): RaftCmdRequest | undefined {
  if (kind === 'no-op') return undefined;
  if (kind === 'read') return readRequest();
  return kind === 'admin' ? adminCommand(header(), COMPACT) : writeCommand(header(), batch!);
}

/** Goal: no command has too many requests or bytes to be validated, applied in order, and answered completely. */
import { APPLIED_STATE } from '#grader/parts/scenarios/store/applied-state';
import { checkSameData } from '#grader/parts/scenarios/store/check-data';
import { deleteOperation, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { largeEntry, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import {
  READY_PADDING,
  deleteOf,
  fillerPuts,
  inAllPlaces,
  rewrites,
  rewrittenData,
} from '#grader/parts/scenarios/store/padded-writes';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { checkAccepted, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { among, padding } from '#harness/scenario/padding';
import { MAX_BATCH_BYTES, MAX_KEY_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';
import { encodeCommand } from '#kit/store/command';

import { expectResponses, handleAtOnce, proposeDirectly } from './one-round';

const INVALID = [
  ['UnknownColumnFamily', 'a put to the family "raft"', putOperation('k', 'v', 'raft')],
  ['UnknownColumnFamily', 'a delete from the family "nobody"', deleteOperation('k', 'nobody')],
  ['KeyTooLarge', 'a put of a key that is too large', putOperation('k'.repeat(MAX_KEY_BYTES + 1), 'v')],
  ['KeyTooLarge', 'a delete of a key that is too large', deleteOperation('k'.repeat(MAX_KEY_BYTES + 1))],
] as const;

export async function validatesLongCommand(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const valid = writeRequest(...fillerPuts(padding(context, 'valid puts')));
  for (const [code, name, operation] of INVALID)
    for (const place of ['before', 'around', 'behind'] as const) {
      const requests = among(writeRequest(operation).requests, valid.requests, place);
      const what = `proposeCommand with ${name}, and ${quantity(valid.requests.length, 'valid put')} ${place} it`;
      const callback = new FakeCallback(what);
      await checkRefused(code, 'impossible commands', what, () =>
        proposeDirectly(store, peer, { ...valid, requests }, callback),
      );
      checkEqual(peer.raft.proposed, 0, 'impossible commands', `${what}. Expected as the number of its entries`);
    }
}

/** One command changes the same keys several times. Every second other request deletes a key that exists. */
export async function appliesPaddedCommand(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const puts = fillerPuts(padding(context, 'other requests'));
  await store.engine.write([...rewrittenData(), ...puts.filter((_, i) => i % 2 === 1)], { sync: true });
  const fillers = puts.map((put, i) => (i % 2 === 1 ? deleteOf(put) : put));
  const batch = inAllPlaces((place) => rewrites(place).flat(), fillers);
  const expected = store.disk.tree.apply(batch);
  const what = `A command had ${batch.length} puts and deletes`;
  const callback = new FakeCallback(`A command with ${batch.length} puts and deletes`);
  proposeDirectly(store, peer, writeRequest(...batch), callback);
  peer.raft.commit();
  await handleAtOnce(store, peer, what);
  checkSameData(store.disk.tree, expected, APPLIED_STATE, `${what}, of which some change the same keys`);
  callback.expectDone('its entry is committed and applied');
  expectResponses(callback, batch);
}

/** The value grows with the padding, up to the largest size that a region replicates. */
export async function appliesLargeValue(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  const share = context.setting(READY_PADDING) / READY_PADDING.values[0]!;
  const kibibytes = context.inputs.size('KiB of a value', Math.ceil((share * MAX_BATCH_BYTES) / 1024));
  const [large] = putsOf('lock', [largeEntry('k', kibibytes * 1024 - 1)]);
  const what = `A put of ${kibibytes} KiB`;
  const callback = new FakeCallback(what);
  checkAccepted('impossible commands', what, () => proposeDirectly(store, peer, writeRequest(large!), callback));
  callback.expectNothingYet('values can have any length');
  checkEqual(peer.raft.proposed, 1, 'impossible commands', `${what}. Expected as the number of its entries`);
  // The limit is for one command. The entries of a ready can exceed it together.
  const small = putOperation('l', 'v', 'lock');
  peer.raft.append(encodeCommand(writeRequest(small)));
  peer.raft.commit();
  const both = `${what} and a small put were committed together`;
  await handleAtOnce(store, peer, both);
  const { length } = store.disk.tree.shared('lock', large!.key) ?? [];
  checkEqual(length, kibibytes * 1024 - 1, APPLIED_STATE, `${both}. Expected as the length of the value on disk`);
  callback.expectDone('its entry is committed and applied');
}

/** Goal: no command has too many requests to be validated completely. */
import { deleteOperation, putOperation, writeRequest } from '#grader/parts/scenarios/store/commands';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { fillerPuts } from '#grader/parts/scenarios/store/padded-writes';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { among, padding } from '#harness/scenario/padding';
import { MAX_KEY_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';

import { proposeDirectly } from './one-round';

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

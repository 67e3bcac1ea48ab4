/** Keys at the ends of the key space, and numbers that are equal in their low 32 bits. */
import { MODULUS } from '#grader/parts/scenarios/raft/extremes';
import { APPLIED_STATE, expectIndex } from '#grader/parts/scenarios/store/applied-state';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { deleteOperation, readRequest, writeRequest } from '#grader/parts/scenarios/store/commands';
import { extremeKeys, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { checkEqual, checkRefused, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { printObject } from '#harness/scenario/print-object';
import { bytesOf } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { MAX_KEY_BYTES } from '#kit/limits';
import { makeEntry } from '#kit/raft/message';
import { isHarmfulLog } from '#harness/checkers/store/harm';

export async function appliesExtremeKeys(context: ScenarioContext): Promise<void> {
  const [store, peer] = [await ScriptedStore.start(context), new FakePeer(1)];
  let expected = MemTree.empty();
  for (const cf of DATA_COLUMN_FAMILIES) {
    // Every second value equals its key.
    const entries = extremeKeys().map((key, i) => ({ key, value: i % 2 === 0 ? key : bytesOf(`${i} in ${cf}`) }));
    const deletes = entries.map(({ key }): WriteOperation => ({ type: 'delete', cf, key }));
    for (const batch of [putsOf(cf, entries), deletes, putsOf(cf, entries)]) {
      const what = `A command with ${batch[0]!.type}s of extreme keys in the family "${cf}"`;
      const callback = store.propose(peer, writeRequest(...batch), what);
      peer.raft.commit();
      await store.handle(peer);
      callback.expectDone('its entry is committed and applied');
      expected = expected.apply(batch);
      checkScan(readData(store.disk.tree), readData(expected), APPLIED_STATE, `${what} was applied. The data on disk`);
    }
    for (const length of [MAX_KEY_BYTES + 1, 2 ** 16]) {
      const key = new Uint8Array(length);
      for (const operation of [...putsOf(cf, [{ key, value: bytesOf('') }]), { type: 'delete', cf, key } as const]) {
        const what = `proposeCommand with a ${operation.type} of a key of ${length} zero bytes in the family "${cf}"`;
        await checkRefused('KeyTooLarge', 'impossible commands', what, () =>
          store.propose(peer, writeRequest(operation), what),
        );
      }
    }
  }
}

const PEERS = 70;

/** A follower names each peer of a large region as the leader, and a peer that the region does not have as nobody. */
export async function namesDistantLeaders(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peers = Array.from({ length: PEERS }, (_, i) => ({ id: (PEERS - i) * MODULUS + 1, storeId: i * MODULUS + 1 }));
  const peer = new FakePeer(1, { ...new FakePeer(1).region, peers });
  for (const [i, id] of [...peers.slice(1).map((other) => other.id), 1].entries()) {
    peer.raft.follow(id, i + 2);
    const what = `A read on a follower of peer ${id}`;
    const { leader } = store.propose(peer, readRequest(), what, 'not leader').expectNotLeader('this peer follows');
    checkSame(leader && { id: leader.id, storeId: leader.storeId }, peers[i + 1], 'not leader', {
      print: (named) => (named === undefined ? 'none' : printObject(named)),
      message: (expected, found) => `${what}. Expected as the leader ${expected}, found ${found}.`,
    });
  }
}

/** The ids of three regions, and the terms, votes and indexes in each of them, differ by multiples of 2³². */
export async function decidesDistantNumbers(context: ScenarioContext): Promise<void> {
  const store = await ScriptedStore.start(context);
  const peers = [1, 2 * MODULUS + 1, 3 * MODULUS + 1].map((id) => new FakePeer(id));
  const expectStored = async (when: string): Promise<void> => {
    await store.handle(...peers);
    for (const { regionId, raft } of peers) {
      const stored = readRegion(store.disk.tree, regionId);
      const { raftState, entries } = stored;
      const { index: lastIndex, term: lastTerm } = raft.entries.at(-1)!;
      const expected = { hardState: raft.hardState, lastIndex, lastTerm };
      const lead = `In region ${regionId}, ${when}. Expected on disk`;
      checkSame(raftState, expected, 'log on disk', {
        print: printObject,
        message: (wanted, found) => `${lead} ${wanted}, found ${found}.`,
        about: () => ({ unsafe: isHarmfulLog({ ...stored, raftState: expected }, stored) }),
      });
      checkEqual(entries.at(-1)?.term, lastTerm, 'log on disk', `${lead} a last entry of term`);
    }
  };
  for (const peer of peers) {
    peer.raft.startAfter(MODULUS);
    peer.raft.restore(peer.on(2), 1, { index: MODULUS + 1, term: 1 });
  }
  await store.handle(...peers);
  const waiting = peers.map((peer) => {
    const name = (which: string): string => `The ${which} command of region ${peer.regionId}`;
    peer.raft.lead(2);
    return ['first', 'second'].map((which) => store.propose(peer, writeRequest(deleteOperation('k')), name(which)));
  });
  await expectStored('two commands were proposed');
  for (const { raft } of peers) raft.follow(0, MODULUS + 2, [makeEntry(MODULUS + 2, MODULUS + 3)]);
  await expectStored('an entry of a later term replaced two commands');
  for (const vote of [MODULUS, 2 * MODULUS]) {
    for (const { raft } of peers) Object.assign(raft, { term: raft.term + MODULUS, vote });
    await expectStored('the term and the vote changed');
  }
  for (const { raft } of peers) raft.commit();
  await expectStored('all entries were committed');
  for (const peer of peers)
    expectIndex(store, peer, MODULUS + 3, `The entries of region ${peer.regionId} were committed and applied`);
  for (const callback of waiting.flat())
    callback.expectStale(`an entry of term ${MODULUS + 2} replaced the first command`);
}

/** The fields of commands and of their answers must arrive unchanged: see `field-case.ts`. */
import { concatBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { MAX_KEY_BYTES } from '#kit/limits';
import { makeEntry } from '#kit/raft/message';
import { adminCommand, decodeCommand, encodeCommand, readCommand, writeCommand } from '#kit/store/command';
import { epochNotMatch } from '#kit/store/region-errors';
import type { RegionError } from '#kit/wire/error';
import type { Peer } from '#kit/wire/meta';
import { ConfChangeType, EntryType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type AdminResponse, type RaftCmdRequest } from '#kit/wire/raft-command';
import { COMPACT } from '#grader/parts/scenarios/store/commands';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { FieldCase, largeValue } from './field-case';

/** `NotLeader` on a follower, and `StaleCommand` on a leader. */
export async function refusesWithEveryField(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'not leader');
  const { store, peer, other, term } = test;
  const propose = (sent: number, what: string): FakeCallback =>
    store.propose(peer, readCommand(test.header(sent)), what, 'not leader');
  const { regionId, leader } = propose(0, 'A read on a follower').expectNotLeader('this peer is not the leader');
  const named = { regionId, leader: leader && { id: leader.id, storeId: leader.storeId } };
  const expected = { regionId: peer.regionId, leader: { id: other.id, storeId: other.storeId } };
  test.expect('In the answer of a follower, notLeader', named, expected);
  // The store checks the header's peer only on a leader. So a follower also gets commands for a peer that was removed.
  refusesEachCommand(test, 'a follower', { id: test.id(70), storeId: 1 });
  peer.raft.lead(term(12));
  const toLeader = (sent: number): FakeCallback =>
    propose(sent, `A read for term ${sent}, to the leader of term ${term(12)}`);
  // The last two look like the current term and like "any term" in 32 bits.
  for (const earlier of [term(11), term(9), term(12) - 2 ** 32, 2 ** 32])
    if (earlier > 0 && earlier < term(12)) toLeader(earlier).expectStale(`term ${earlier} has ended`);
  const waiting = [term(12), term(13)].map(toLeader);
  for (const callback of waiting) callback.expectNothingYet('only a command for an earlier term is stale');
  await test.handle();
  peer.raft.isTransferring = true;
  const refused = propose(0, 'A read during a transfer');
  const refusal = refused.expectNotLeader('propose threw NotLeader');
  test.expect('In the answer during a transfer, notLeader.regionId', refusal.regionId, peer.regionId);
  refusesEachCommand(test, 'a leader during a transfer', peer.self);
  peer.raft.commit();
  await test.handle();
  for (const callback of waiting) callback.expectDone('it was proposed before the transfer, and is now committed');
}

/** The commands name the current term, so they are not stale. */
function refusesEachCommand(test: FieldCase, who: string, addressee: Peer): void {
  const header = { ...test.header(), peer: addressee };
  const write = writeCommand(header, [
    { type: 'put', cf: 'write', key: test.key('c'), value: test.value('v') },
    { type: 'delete', cf: 'lock', key: test.key('b') },
  ]);
  const commands = { 'A write': write, 'A read': readCommand(header), 'A compaction': adminCommand(header, COMPACT) };
  for (const [kind, command] of Object.entries(commands)) {
    const what = `${kind} for peer ${addressee.id} and the current term, to ${who}`;
    test.store.propose(test.peer, command, what, 'not leader').expectNotLeader('this peer cannot propose');
  }
}

/** Each kind of command, from its proposal to its answer. */
export async function answersWithEveryField(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'complete answers');
  await test.handle();
  test.peer.raft.lead(test.term(9));
  await applyWrites(test);
  await applyAdminCommands(test);
  const read = await execute(test, readCommand(test.header()), 'A read');
  test.expect('In the response to a read, region', read.last!.response.responses[0]?.snap?.region, test.peer.region);
  await applyUnderNextLeader(test);
  const error = epochNotMatch([test.peer.region]);
  test.peer.raft.lead(test.term(11));
  const refused = await execute(test, readCommand(test.header()), 'A read that checkApply refuses', error);
  refused.expectError('epochNotMatch', 'checkApply returns this error for it');
  test.expect('In the answer to a command that checkApply refused, error', refused.last!.response.header?.error, error);
}

/** The commands of later labs: one that Raft has appended without a header, and the removal of this peer. */
export async function answersClusterCommands(context: ScenarioContext): Promise<void> {
  const test = await FieldCase.start(context, 'complete answers');
  const { peer } = test;
  const { raft, self } = peer;
  await test.handle();
  raft.lead(test.term(9));
  let calls = 0;
  peer.onAdmin = (_, { adminRequest }) => {
    const { cmdType, changePeer } = adminRequest!;
    peer.region = { ...peer.region, peers: peer.region.peers.filter(({ id }) => id !== changePeer?.peer?.id) };
    raft.members = raft.members.filter((id) => id !== changePeer?.peer?.id);
    if (changePeer !== undefined) raft.follow(0, raft.term);
    const field = changePeer === undefined ? 'changePeerV2' : 'changePeer';
    return { response: { cmdType, [field]: { region: peer.region } }, afterWrite: () => void calls++ };
  };
  const apply = async (what: string): Promise<void> => {
    calls = 0;
    raft.commit();
    await test.handle();
    test.expect(`After ${what}, the calls of afterWrite`, calls, 1);
    expectApplyState(test, what, test.index(5), test.term(1));
  };

  const leaveJoint = { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { changes: [] } };
  raft.append(encodeCommand({ requests: [], adminRequest: leaveJoint }), EntryType.EntryConfChange);
  await apply('an admin command without a header');

  const changePeer = { changeType: ConfChangeType.RemoveNode, peer: self };
  const removal = adminCommand(test.header(), { cmdType: AdminCmdType.ChangePeer, changePeer });
  const callback = proposeChange(test, removal, 'The removal of this peer');
  await apply('the removal of this peer');
  callback.expectDone('its entry is committed and applied');
}

/** Does the work of lab3b: a change of peers does not pass `proposeCommand`, and its entry has a type of its own. */
function proposeChange({ peer }: FieldCase, command: RaftCmdRequest, what: string): FakeCallback {
  const { index, term } = peer.raft.append(encodeCommand(command), EntryType.EntryConfChange);
  const callback = new FakeCallback(what);
  peer.proposals.push({ index, term, callback: callback.view() });
  return callback;
}

/** Proposes, commits and applies one command. @param error the result of `checkApply` */
async function execute(
  test: FieldCase,
  command: RaftCmdRequest,
  what: string,
  error?: RegionError,
): Promise<FakeCallback> {
  const { store, peer } = test;
  const { raft } = peer;
  const whole = decodeCommand(encodeCommand(command));
  const isChange = command.adminRequest?.changePeer !== undefined;
  const callback = isChange ? proposeChange(test, command, what) : store.propose(peer, command, what);
  callback.expectNothingYet('its entry is not committed');
  test.expect(`${what} was proposed. In its entry, command`, decodeCommand(raft.entries.at(-1)!.data), whole);
  peer.onCheck = (given) => {
    test.expect(`${what} is applied. In the call of checkApply, command`, given, whole);
    return error;
  };
  raft.commit();
  await test.handle();
  if (error !== undefined) return callback;
  callback.expectDone('its entry is committed and applied');
  test.expect(`${what} was answered. The term of the answer`, callback.last!.response.header?.currentTerm, raft.term);
  return callback;
}

function expectApplyState(test: FieldCase, when: string, truncatedIndex: number, truncatedTerm: number): void {
  const { store, peer } = test;
  const expected = { appliedIndex: peer.raft.hardState.commit, truncatedIndex, truncatedTerm };
  test.expect(`After ${when}, on disk, applyState`, readRegion(store.disk.tree, peer.regionId).applyState, expected);
}

async function applyWrites(test: FieldCase): Promise<void> {
  const { store, key, value } = test;
  const longest = concatBytes(key('m'), new Uint8Array(MAX_KEY_BYTES).fill(0x6d)).slice(0, MAX_KEY_BYTES);
  const keys = [key('b'), key('c'), longest];
  const puts = DATA_COLUMN_FAMILIES.flatMap((cf) =>
    keys.map((key, i): WriteOperation => ({ type: 'put', cf, key, value: value(`${i} in ${cf}`) })),
  );
  puts.push({ type: 'put', cf: 'default', key: key('large'), value: largeValue() });
  const deletes = DATA_COLUMN_FAMILIES.map((cf, i): WriteOperation => ({ type: 'delete', cf, key: keys[i]! }));
  let expected = MemTree.empty();
  for (const batch of [puts, deletes]) {
    const what = `A command with ${batch[0]!.type}s in each column family`;
    await execute(test, writeCommand(test.header(), batch), what);
    expected = expected.apply(batch);
    test.expect(`${what} was applied. On disk, data`, readData(store.disk.tree), readData(expected), alwaysUnsafe);
    expectApplyState(test, 'a write', test.index(5), test.term(1));
  }
}

async function applyAdminCommands(test: FieldCase): Promise<void> {
  const { peer, other, id, index, term, key } = test;
  const { region, raft } = peer;
  const { CompactLog, Split, ChangePeer } = AdminCmdType;
  const change = { cmdType: ChangePeer, changePeer: { changeType: ConfChangeType.RemoveNode, peer: other } };
  const commands: (readonly [AdminRequest, AdminResponse])[] = [
    [
      { cmdType: CompactLog, compactLog: { compactIndex: index(7), compactTerm: term(9) } },
      { cmdType: CompactLog, compactLog: {} },
    ],
    [
      { cmdType: Split, split: { splitKey: key('n'), newRegionId: id(18), newPeerIds: [id(83), id(81), id(82)] } },
      { cmdType: Split, split: { regions: [region, { ...region, id: id(18) }] } },
    ],
    [change, { cmdType: ChangePeer, changePeer: { region } }],
  ];
  let calls = 0;
  const expectCall = (command: RaftCmdRequest, response: AdminResponse): void => {
    peer.onAdmin = (entry, given) => {
      calls++;
      test.expect('In the call of applyAdmin, entry', entry, raft.entries.at(-1));
      test.expect('In the call of applyAdmin, command', given, decodeCommand(encodeCommand(command)));
      peer.applyState = { ...peer.applyState, truncatedIndex: index(7), truncatedTerm: term(9) };
      return { response: structuredClone(response) };
    };
  };
  for (const [request, response] of commands) {
    const command = adminCommand(test.header(), request);
    expectCall(command, response);
    const { last } = await execute(test, command, `The admin command ${AdminCmdType[request.cmdType]}`);
    test.expect('In the answer to an admin command, adminResponse', last!.response.adminResponse, response);
    expectApplyState(test, 'an admin command', index(7), term(9));
  }
  test.expect('Three admin commands were applied, the last in an EntryConfChange. The calls of applyAdmin', calls, 3);
}

/** Enough proposals to exceed any limit that a solution is likely to have for those that keep waiting. */
const WAITING = 300;

/** The first of many proposals is committed. Then a leader of the next term replaces the others. */
async function applyUnderNextLeader(test: FieldCase): Promise<void> {
  const { store, peer, other, term, key } = test;
  const command = writeCommand(test.header(), [{ type: 'delete', cf: 'lock', key: key('b') }]);
  const index = peer.raft.status().lastIndex + 1;
  const kept = store.propose(peer, command, 'The first delete');
  const lost = Array.from({ length: test.context.inputs.size('waiting commands', WAITING) }, (_, i) =>
    store.propose(peer, command, `Delete ${i + 2}`),
  );
  peer.onCheck = () => undefined;
  peer.raft.commit(index);
  await test.handle();
  kept.expectDone('its entry is committed and applied');
  for (const callback of lost) callback.expectNothingYet('its entry is not committed');
  peer.raft.follow(other.id, term(10), [makeEntry(term(10), index + 1)]);
  peer.raft.commit();
  await test.handle();
  for (const callback of lost) callback.expectStale('an entry of a later term has replaced that of delete 2');
}

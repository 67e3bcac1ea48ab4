import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';

import { assertInvariants, checkHeartbeat } from './assertions';

const BEFORE = { term: 3, vote: 1, applied: 5, committed: 6, stable: 7, lastIndex: 8, lastTerm: 2 };

test.each([
  [{ term: 2 }, 'the term has decreased'],
  [{ vote: 2 }, 'the vote of a term has changed'],
  [{ vote: 0 }, 'the vote of a term has changed'],
  [{ lastTerm: 4 }, 'the log has an entry of a later term'],
  [{ committed: 5 }, 'the commit index has decreased'],
  [{ applied: 4 }, 'the applied index has decreased'],
  [{ applied: 7 }, 'an entry was applied before it was committed'],
  [{ committed: 9 }, 'the commit index is beyond the log'],
  [{ lastIndex: 6 }, 'the stable index is beyond the log'],
])('the change %j stops a store, because %s', (change, violation) => {
  expect(() => assertInvariants(9, BEFORE, { ...BEFORE, ...change })).toThrow(`region 9: ${violation}: from {"term":3`);
});

test('a new leader may replace the vote and the uncommitted entries', () => {
  const now = { ...BEFORE, term: 4, vote: 2, stable: 6, lastIndex: 7, lastTerm: 4 };
  expect(() => assertInvariants(9, BEFORE, now)).not.toThrow();
});

test('only a heartbeat that commits beyond the log proves that a store has lost entries', () => {
  const state = { log: { snapshotIndex: 5, entries: [{}, {}] } } as unknown as RaftState;
  const receive = (type: MessageType, commit: number) => (): void => {
    const message = makeMessage(type, 2, { commit });
    checkHeartbeat(RaftMessage.create({ regionId: 9, fromPeer: { storeId: 3 }, message }), state);
  };
  expect(receive(MessageType.MsgHeartbeat, 8)).toThrow('entry 8 of region 9 to store 3, but its log ends at entry 7');
  expect(receive(MessageType.MsgHeartbeat, 7)).not.toThrow();
  expect(receive(MessageType.MsgAppend, 8)).not.toThrow();
});

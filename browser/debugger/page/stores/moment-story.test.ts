import type { DiskRecord, PeerState, StepEvent, StoreState } from '#cli/debug/messages';
import { boxesAt, isNew } from '#harness/report/story/boxes';
import { MESSAGES_MAX } from '#harness/report/story/story';

import { momentStory } from './moment-story';
import type { LogWindow } from './store-boxes';

function store(id: number, fields: Partial<StoreState>): StoreState {
  const empty = { offers: [], peers: [], disk: [], onlyInMemory: [], keys: [] };
  return { actor: `store ${id}`, condition: 'running', ...empty, ...fields };
}

/** A peer of term 2, whose log has the entries after `snapshotIndex` up to `last`. */
function peer(region: number, snapshotIndex: number, last: number): PeerState {
  const entry = { term: 2, text: 'put', isCommitted: true, isDurable: true };
  const log = Array.from({ length: last - snapshotIndex }, (_, i) => ({ ...entry, index: snapshotIndex + 1 + i }));
  return { region, fields: { role: 'follower', term: 2 }, snapshot: { index: snapshotIndex, term: 1 }, log };
}

function boxes(before: readonly StoreState[], stores: readonly StoreState[], window?: LogWindow) {
  return boxesAt(momentStory({ moment: { step: 1, stores, before }, trace: [], actors: [], window }), 'machine', 0);
}

test('all stores show the same indexes of one region, and a store that lags says where its log ends', () => {
  const stores = [
    store(1, { peers: [peer(1, 5, 6), peer(7, 98, 100)] }),
    store(2, { peers: [peer(7, 5, 20)] }),
    store(3, { peers: [peer(1, 5, 6)] }),
  ];
  const [current, lagging, other] = boxes(stores, stores, { region: 7, last: 100 }).map(({ state }) => state);
  expect(current!.rows!['log']!.map(({ text, note }) => `${text} ${note}`)).toEqual([
    '98@1 snapshot',
    '99@2 put',
    '100@2 put',
  ]);
  expect(lagging!.rows).toEqual({ '': [{ text: 'last 20@2' }], log: [] });
  expect(other!.standing).toBe('no peer');
});

test('a store without Raft shows the record that has changed, however many records its disk has', () => {
  const records = Array.from({ length: 20 }, (_, i): DiskRecord => ({ id: `${i}`, text: `k${i}`, state: 'durable' }));
  const disk = records.with(15, { id: '15', text: 'k15', state: 'unsynced' });
  const { state, before } = boxes([store(1, { disk: records })], [store(1, { disk })])[0]!;
  const cells = state.rows!['disk']!;
  expect(cells.map(({ text }) => text)).toEqual(['k0', 'k1', 'k2', 'k3', 'k15', '15 more']);
  expect(cells.filter((cell) => isNew(cell, before.rows!['disk']))).toEqual([
    { text: 'k15', note: 'not synced', is: 'pending' },
  ]);
});

test('the last arrow counts the messages for which the picture has no room', () => {
  const trace = Array.from({ length: MESSAGES_MAX + 2 }, (_, i): StepEvent => {
    const data = { message: i, to: 'store 2', type: `kind ${i}` };
    return { step: 1, at: 0, actor: 'store 1', kind: 'send', data };
  });
  const stores = [store(1, {}), store(2, {})];
  const { steps } = momentStory({ moment: { step: 1, stores, before: stores }, trace, actors: [], window: undefined });
  expect(steps[0]!.messages!.map(({ label }) => label).slice(-2)).toEqual([
    `kind ${MESSAGES_MAX - 2}`,
    `(2 more in State) kind ${MESSAGES_MAX - 1}`,
  ]);
});

test('a lock that was being written is shown only once after its write is complete', () => {
  const disk: DiskRecord[] = [{ id: 'b', text: 'lock of "b"', state: 'in flight' }];
  const keys = [{ key: '"b"', lock: 'delete by transaction 20', versions: [] }];
  const { state } = boxes([store(1, { disk })], [store(1, { keys })])[0]!;
  expect(state.rows).toEqual({ lock: [{ text: '"b"', note: 'delete by transaction 20' }], versions: [] });
});

import { type LedPeer, SAMPLES_UNTIL_STALLED, StallWatch } from './stall-watch';

/** The peer of store 1. Each peer's id is ten times that of its store. */
class SampledPeer implements LedPeer {
  readonly region = { peers: [1, 2, 3].map((storeId) => ({ id: 10 * storeId, storeId })) };
  readonly self = { id: 10 };
  role: 'leader' | 'follower' = 'leader';
  term = 5;
  lastIndex = 100;
  readonly progress = new Map([20, 30].map((id) => [id, { match: 100 }]));

  inspect(): this {
    return this;
  }

  status(): this {
    return this;
  }
}

/** Samples a leader whose follower on store 2 is never behind. `step` changes it before each sample. */
function stalledAfter(samples: number, step: (peer: SampledPeer, third: { match: number }, i: number) => void) {
  const [watch, peer] = [new StallWatch(), new SampledPeer()];
  for (let i = 0; i < samples; i++) {
    step(peer, peer.progress.get(30)!, i);
    peer.progress.get(20)!.match = peer.lastIndex;
    watch.sample([peer]);
  }
  return { watch, peer, stalled: watch.stalledStores(peer) };
}

const LONG = 3 * SAMPLES_UNTIL_STALLED;

test('a follower that stays behind is stalled, but not at once', () => {
  const write = (peer: SampledPeer): number => peer.lastIndex++;
  expect(stalledAfter(SAMPLES_UNTIL_STALLED, write).stalled).toEqual([]);
  expect(stalledAfter(SAMPLES_UNTIL_STALLED + 1, write).stalled).toEqual([3]);
});

test('a follower that has never answered its leader is stalled', () => {
  expect(stalledAfter(LONG, (_, third) => (third.match = 0)).stalled).toEqual([3]);
});

test('a follower is not stalled if it has the whole log, lags under load, or catches up slowly', () => {
  expect(stalledAfter(LONG, () => undefined).stalled).toEqual([]);
  expect(stalledAfter(LONG, (peer, third) => (third.match = (peer.lastIndex += 50) - 3)).stalled).toEqual([]);
  expect(stalledAfter(LONG, (_, third, i) => (third.match = Math.floor(i / 5))).stalled).toEqual([]);
});

test('the time in which a region was idle does not count', () => {
  expect(stalledAfter(LONG, (peer, _, i) => i === LONG - 2 && peer.lastIndex++).stalled).toEqual([]);
});

test.each<[string, (peer: SampledPeer) => void]>([
  ['the follower makes progress', (peer) => peer.progress.get(30)!.match++],
  ['the leader steps down', (peer) => (peer.role = 'follower')],
  ['the leader is elected again', (peer) => peer.term++],
])('a stall ends as soon as %s', (_, change) => {
  const { watch, peer } = stalledAfter(LONG, (leader) => leader.lastIndex++);
  change(peer);
  expect(watch.stalledStores(peer)).toEqual([]);
  watch.sample([peer]);
  expect(watch.stalledStores(peer)).toEqual([]);
});

test('an election and a split are recent for three samples, and a peer that is first seen has not split', () => {
  const watch = new StallWatch(() => 0);
  const peer = new SampledPeer();
  const after = (samples: number): boolean[] => {
    for (let i = 0; i < samples; i++) watch.sample([peer]);
    return [watch.isJustElected(peer), watch.hasJustSplit(peer)];
  };
  expect([after(0), after(2), after(1)].join(' ')).toBe('true,false true,false false,false');
  Object.assign(peer.region, { regionEpoch: { version: 2 } });
  expect([after(0), after(2), after(1)].join(' ')).toBe('false,true false,true false,false');
});

test('a store has just returned after its start and after a pause, and a leader is new after each election', () => {
  let nowMs = 0;
  const [watch, peer] = [new StallWatch(() => nowMs), new SampledPeer()];
  const after = (samples: number): boolean[] => {
    for (let i = 0; i < samples; i++) {
      nowMs += 1_000;
      watch.sample([peer]);
    }
    return [watch.hasJustReturned(), watch.isNewLeader(peer)];
  };
  expect([...after(1), ...after(LONG)]).toEqual([true, true, false, false]);
  nowMs += 60_000;
  expect([...after(0), ...after(2), ...after(LONG)]).toEqual([true, false, true, false, false, false]);
  peer.term++;
  expect([...after(0), ...after(LONG)]).toEqual([false, true, false, false]);
});

/**
 * Goal: correct code passes its test after any of the faults that the debugger offers, and each move shows its effect.
 * The trace of such a run is possible, also when its saved file is replayed. Method: take random offers in runs of the
 * reference, and then continue to the end.
 */
import * as fc from 'fast-check';

import { ByHand } from '#browser/debugger/testing/by-hand';
import { REFERENCE } from '#browser/debugger/testing/session-on';
import type { RunOptions } from '#harness/scenario/run-scenario';
import { impossibleEventsIn } from '#harness/trace/testing/check-trace';
import { lengthenStacks } from '#harness/workers/lockdown';

import { runOn } from '../traces/run-on';

beforeAll(lengthenStacks);

const BRANCHES = 4;
const MOVES = 6;
const DRAWS = fc.noBias(fc.array(fc.nat(), { minLength: 2 * MOVES + 1, maxLength: 2 * MOVES + 1 }));

test.each([
  'lab1/acknowledged-survives-crash',
  'lab2ab/simulated-replication',
  'lab2ac/simulated-host',
  'lab2b/disk-errors',
  'lab3b/splitting',
  'lab4b/transfers',
  'lab7a/equal-batches',
  'lab7b/crashes',
])('the reference passes %s after random moves', async (testId) => {
  const byHand = await ByHand.open(testId, REFERENCE);
  const { session } = byHand;
  const original = session.branch;
  for (const numbers of await fc.sample(DRAWS, { seed: 1, numRuns: BRANCHES })) {
    const below = (limit: number): number => numbers.pop()! % limit;
    session.switchTo(original, below(original.steps));
    await session.settled;

    for (let move = 0; move < MOVES && session.moment.end === undefined; move++) {
      const { moment } = session;
      const owners = [moment, ...moment.pending, ...moment.stores, ...moment.links.slice(0, 3)];
      const offers = owners.flatMap((owner) => owner.offers).filter(({ whyNot }) => whyNot === undefined);
      const offer = offers[below(offers.length)]!;
      await byHand.take(offer);
      expect(session.step).toBe(moment.step + 1);
      if (offer.decision.do !== 'run') expect(session.moment.effects).toEqual([expect.stringMatching(/^You have dec/)]);
      session.go(() => session.step + below(8));
      await session.settled;
    }

    await byHand.until({ kind: 'end' });
    expect([session.moment.end, byHand.said]).toEqual([expect.objectContaining({ verdict: 'pass' }), '']);

    const { variation } = JSON.parse((await byHand.save('replay')).text) as Pick<RunOptions, 'variation'>;
    const replayed = await runOn(testId, REFERENCE, variation);
    expect(replayed.failure).toBeUndefined();
    expect([session.moment.trace, replayed.trace].map(impossibleEventsIn)).toEqual([[], []]);
  }
});

test('a scripted test lists only its next event, and offers no fault', async () => {
  const { session } = await ByHand.open('lab2ab/figure-8', REFERENCE);
  const { moment, branch } = session;
  const offers = [moment, ...moment.pending, ...moment.stores, ...moment.links].flatMap((owner) => owner.offers);
  expect(offers.map(({ decision }) => decision.do)).toEqual(['run']);
  session.switchTo(branch);
  await session.settled;
  expect(session.moment.stores.map(({ actor }) => actor)).toEqual([1, 2, 3, 4, 5].map((id) => `node ${id}`));
});

test('a test that expects a stable leader after its faults allows no other order of events then', async () => {
  const { session } = await ByHand.open('lab2aa/simulated-elections', REFERENCE);
  session.switchTo(session.branch, session.branch.steps - 20);
  await session.settled;
  expect([session.moment.allowed.size, session.moment.pending.length]).toEqual([0, 1]);
});

test('a store stays cut off when another one is connected', async () => {
  const byHand = await ByHand.open('lab2b/free-run-3-1', REFERENCE);
  const cuts = () => byHand.session.moment.stores.map((store) => store.cuts);
  await byHand.cut(2, 3);
  expect(cuts()).toEqual([undefined, 'cannot reach store 3', undefined]);
  await byHand.fault(1, 'isolate');
  await byHand.fault(2, 'isolate');
  await byHand.fault(2, 'rejoin');
  expect(cuts()).toEqual(['cut off', undefined, undefined]);
});

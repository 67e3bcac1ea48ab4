import { clientAddress } from '#harness/simulation/address';

import type { MajorityStep } from './majority-steps';
import type { Observation } from './player';
import { StepProgress } from './step-progress';

const OUTSIDER = 3;
const send = (actor: number, other: number, type: string): Observation => ({ kind: 'send', actor, other, type });
const write = (actor: number): Observation => ({ kind: 'write', actor });
const update: Observation = { kind: 'answer', actor: 1, other: clientAddress(1), isUpdate: true };

/** The position of the observation that ends the step, or -1. */
function endAmong(until: MajorityStep['until'], count: number, observations: readonly Observation[]): number {
  const progress = new StepProgress({ until, count }, [OUTSIDER]);
  return observations.findIndex((observation) => progress.add(observation));
}

test('a phase is the first message of a type from a store of the majority to another one', () => {
  const ignored = [send(1, 2, 'ask'), send(OUTSIDER, 1, 'ask'), send(2, clientAddress(1), 'no')];
  expect(endAmong('phase', 2, [send(1, 2, 'ask'), ...ignored, send(2, 1, 'vote')])).toBe(4);
});

test('the writes of an outsider do not end a step', () => {
  expect(endAmong('write', 2, [write(1), write(OUTSIDER), write(2)])).toBe(2);
});

test('a routine ends the step at the store that also talks to an outsider', () => {
  const heartbeat = [send(1, OUTSIDER, 'ping'), send(1, 2, 'ping'), send(2, 1, 'pong')];
  expect(endAmong('routine', 1, [heartbeat, heartbeat, heartbeat, heartbeat].flat())).toBe(9);
});

test('a step ends even if the protocol has fewer phases, or makes no progress', () => {
  expect(endAmong('phase', 9, [update, update])).toBe(1);
  expect(endAmong('update', 1, Array<Observation>(1_000).fill(send(1, 2, 'ask')))).toBe(300);
});

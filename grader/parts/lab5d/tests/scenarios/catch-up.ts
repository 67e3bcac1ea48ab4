/**
 * Goal: a replicator also shares its fixed costs among entries, and among messages. Under a steady load, a ready seldom
 * has more than one of each, so a cost per entry does not show. Method: pause a follower while a client writes, so that
 * each command becomes an entry. When the follower resumes, it receives all appends that were in flight at once, and
 * then the remaining entries in large appends.
 */
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ReplicatorGroup } from '#harness/scenario/replicator/replicator-group';
import type { Setting } from '#harness/scenario/settings';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';

import { type FigureLimit, type FigureName, UNITS } from './figure-limits';
import type { Measured } from './measure';
import { ReplicatorClient } from './replicator-client';

const MISSED_COMMANDS = 300;
const POLL_MS = 0.5;

export const LAGGING_FOLLOWER: Setting<boolean> = {
  name: 'laggingFollower',
  meaning: `Whether a follower then misses ${MISSED_COMMANDS} commands, and the test measures how it catches up.`,
  default: false,
  values: [false, true],
};

/** The maximum of each metric for the whole catch-up, and the value for the reference solution. */
export const CATCH_UP_LIMITS: Readonly<Record<FigureName, Pick<FigureLimit, 'max' | 'reference'>>> = {
  messages: { max: 300, reference: 106 },
  syncs: { max: 30, reference: 3 },
  milliseconds: { max: 30, reference: 11 },
};

/** Measures from the moment at which the follower resumes until it has applied as much as the leader. */
export async function measureCatchUp(context: ScenarioContext, group: ReplicatorGroup): Promise<Measured> {
  const { simulation } = context;
  const client = new ReplicatorClient(context, group, Infinity);
  // The client must know the leader, because the paused store would not redirect it.
  await client.get(bytesOf('any'));
  await waitUntil(context, 'Every store has applied all entries and answered all commands', () => group.isIdle());
  const follower = group.stores.find((store) => store !== group.leader())!;
  follower.pause();
  for (let number = 1; number <= MISSED_COMMANDS; number++) await client.put(bytesOf('missed'), bytesOf(`${number}`));
  const { applied } = group.leader()!.service!;
  const figures = group.count();
  const begun = simulation.now;
  follower.resume();
  const caughtUp = async (): Promise<void> => {
    while (follower.service!.applied < applied) await simulation.sleep(POLL_MS);
  };
  await context.within(HEALED_WITHIN_MS, 'The follower that was paused has applied all entries', caughtUp());
  return { group, figures, milliseconds: (simulation.now - begun) / MICROSECONDS_PER_MILLISECOND };
}

export function catchUpFigure({ figures, milliseconds }: Measured, figure: FigureName): number {
  return { messages: figures.messages, syncs: figures.syncs, milliseconds: Math.round(milliseconds) }[figure];
}

/**
 * @returns a description of the measured value and its limit
 * @throws RunFailed if the value exceeds the limit
 */
export function checkCatchUp(measured: Measured, { figure, property }: FigureLimit): string {
  const { figures } = measured;
  const { max, reference } = CATCH_UP_LIMITS[figure];
  const found = catchUpFigure(measured, figure);
  check(
    found <= max,
    property,
    () =>
      `A follower was paused while ${MISSED_COMMANDS} commands became one entry each. Expected that it catches up ` +
      `with at most ${max} ${UNITS[figure]}, found ${found}. The reference needs ${reference}.\n` +
      'A ready can have many entries and messages. They can share one call of persist, and one of apply.\n' +
      `Syncs while it caught up: ${figures.describeSyncs()}. Messages: ${figures.describeMessages()}.`,
  );
  return `${found} ${UNITS[figure]} for a follower to catch up: limit ${max}, reference ${reference}`;
}

import { quantity } from '#kit/quantity';

import { type TacticData, tactic } from './tactic';

/**
 * Tests whether the stores remember which updates they have executed. A client misses its answer, and repeats its
 * request much later: after all stores have restarted, or after a store that had fallen behind may have taken over.
 */
export interface LateRetryFault extends TacticData {
  readonly kind: 'late retry';
  /** How many operations the other clients complete meanwhile. */
  readonly answers: number;
  readonly restartsAll: boolean;
}

export const lateRetry = tactic<LateRetryFault>({
  kind: 'late retry',
  countMax: 2,
  draw: (draw) => ({
    kind: 'late retry',
    atMs: draw.atMs(),
    answers: draw.amount(80, 200),
    restartsAll: draw.parameter(0, 0, 1) === 0,
  }),
  describe: ({ answers, restartsAll }) =>
    `a client misses its answer, and retries after ${quantity(answers, 'operation')} and ` +
    (restartsAll ? 'a restart of all stores' : 'the return of a store that has missed them'),
  async play({ answers, restartsAll }, player) {
    const serving = await player.answers(5);
    if (serving === undefined) return;
    const lagging = player.minorityWith(player.storesExcept(serving)[0]!).slice(0, 1);
    const rejoin = restartsAll ? undefined : player.start({ kind: 'partition', side: lagging }, 'it falls behind');
    const client = (await player.next(({ kind, isUpdate }) => kind === 'call' && isUpdate === true))?.actor;
    if (client === undefined) return;
    const hear = player.start({ kind: 'cut', from: 'any', to: client }, 'it has just begun an update');
    await player.answers(10);
    const speak = player.start({ kind: 'cut', from: client, to: 'any' }, 'its retry must come late');
    await player.answers(answers);
    rejoin?.();
    if (restartsAll) for (const store of player.storesExcept()) player.crash(store, 1, 'only its disk remains');
    else {
      await player.answers(30);
      const side = [(await player.answers(1)) ?? serving];
      player.start({ kind: 'partition', side }, 'another store must take over');
    }
    hear();
    speak();
    await player.next(({ kind, other }) => kind === 'answer' && other === client);
  },
});

import { actorName } from '#harness/simulation/address';
import { quantity } from '#kit/quantity';

import { type TacticData, tactic } from './tactic';

/** Keeps copies of messages, and delivers them when they are long out of date. */
export interface EchoFault extends TacticData {
  readonly kind: 'echo';
  /** How many operations complete while the copies are kept. */
  readonly answers: number;
  /** Whether the store that serves restarts meanwhile, so that the copies span a change of roles. */
  readonly restarts: boolean;
}

const COPIED_PER_MILLE = 200;

export const echo = tactic<EchoFault>({
  kind: 'echo',
  countMax: 3,
  draw: (draw) => ({
    kind: 'echo',
    atMs: draw.atMs(),
    answers: draw.amount(10, 70),
    restarts: draw.parameter(0, 0, 1) === 0,
  }),
  describe: ({ answers }) => `copies of messages arrive up to ${quantity(answers, 'operation')} later`,
  async play({ answers, restarts }, player) {
    const deliver = player.start(
      { kind: 'duplication', from: 'any', to: 'any', perMille: COPIED_PER_MILLE, isLate: true },
      'old messages must do no harm',
    );
    const serving = await player.answers(answers / 2);
    if (restarts && serving !== undefined) player.crash(serving, 1, `${actorName(serving)} has just served a client`);
    await player.answers(answers / 2);
    deliver();
    await player.answers(10);
  },
});

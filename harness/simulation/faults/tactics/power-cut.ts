import { actorName } from '#harness/simulation/address';

import { type TacticData, tactic } from './tactic';

/**
 * Tests whether an acknowledged update is synced on a majority. A bare majority serves, and one of its stores has a
 * slow disk. This store loses its power at an acknowledgement. Then it is the only store of that majority in the next
 * one.
 */
export interface PowerCutFault extends TacticData {
  readonly kind: 'power cut';
  /** Whether the victim is the store that answers clients, or another one. */
  readonly hitsServing: boolean;
  /** The number of acknowledged updates until the power fails. */
  readonly updates: number;
}

const SLOWDOWN = 50;

export const powerCut = tactic<PowerCutFault>({
  kind: 'power cut',
  countMax: 3,
  draw: (draw) => ({
    kind: 'power cut',
    atMs: draw.atMs(),
    hitsServing: draw.parameter(0, 0, 1) === 0,
    updates: draw.amount(3, 6),
  }),
  describe: () => 'a slow disk loses its power at an acknowledgement, and the other witnesses are isolated',
  async play({ hitsServing, updates }, player) {
    const serving = await player.answers(5);
    if (serving === undefined) return;
    const others = player.storesExcept(serving);
    const absent = others.slice(0, others.length / 2);
    const victim = hitsServing ? serving : others.at(-1)!;
    const rejoin = player.start({ kind: 'partition', side: absent }, 'only a bare majority remains');
    const speedUp = player.start({ kind: 'slow disk', store: victim, factor: SLOWDOWN }, 'its syncs come last');
    let seen = 0;
    await player.next(({ kind, isUpdate }) => kind === 'answer' && isUpdate === true && ++seen >= updates);
    player.crash(victim, 1, 'an update has just been acknowledged');
    speedUp();
    rejoin();
    const side = player.storesExcept(victim, ...absent);
    player.start({ kind: 'partition', side }, `only ${actorName(victim)} can tell the others about the update`);
    await player.answers(15);
  },
});

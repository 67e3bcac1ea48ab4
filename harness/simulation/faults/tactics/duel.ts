import { type Address, actorName } from '#harness/simulation/address';
import { quantity } from '#kit/quantity';

import type { TacticPlayer } from './player';
import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * Tests whether a store remembers its promises. Two rivals cannot reach each other, so each needs the store between
 * them, the arbiter. The arbiter hears them in turns, and restarts before each turn.
 */
export interface DuelFault extends TacticData {
  readonly kind: 'duel';
  readonly turns: number;
  /** Whether the arbiter's disk is so slow that each restart comes before the sync. */
  readonly hasSlowDisk?: boolean;
}

const SLOWDOWN = 50;

export const duel = tactic<DuelFault>({
  kind: 'duel',
  countMax: 3,
  draw: (draw) => ({
    kind: 'duel',
    atMs: draw.atMs(),
    turns: draw.amount(2, 10),
    hasSlowDisk: draw.parameter(0, 0, 2) === 0,
  }),
  describe: ({ turns }) => `a store hears two rivals in ${quantity(turns, 'turn')}, and restarts before each turn`,
  async play({ turns, hasSlowDisk }, player) {
    const arbiter = await player.answers(8);
    if (arbiter === undefined) return;
    const others = player.storesExcept(arbiter);
    const sides = [others.slice(0, others.length / 2), others.slice(others.length / 2)] as const;
    const resumes = await awaitRivals(player, arbiter, sides);
    for (let turn = 0; turn < turns; turn++) {
      player.crash(arbiter, 1, 'it must remember what it has promised');
      await player.next(({ kind, actor }) => kind === 'ready' && actor === arbiter);
      const slowDisk = { kind: 'slow disk', store: arbiter, factor: SLOWDOWN } as const;
      const speedUp = hasSlowDisk === true ? player.start(slowDisk, 'it must not promise before the sync') : undefined;
      resumes[turn % 2]!();
      resumes[turn % 2] = hold(player, sides[turn % 2]!, arbiter);
      await player.sleep(SETTLE_MS * 0.6);
      speedUp?.();
    }
    for (const resume of resumes) resume();
    await player.answers(30);
  },
});

/**
 * Silences the arbiter until both sides ask it for something.
 * @returns for each side, the function that delivers its messages
 */
async function awaitRivals(
  player: TacticPlayer,
  arbiter: Address,
  sides: readonly [Address[], Address[]],
): Promise<(() => void)[]> {
  // The arbiter gets no more requests, and its last messages arrive. So it knows no more than the rivals do.
  const listen = player.start({ kind: 'cut', from: 'any', to: arbiter }, 'it must not get ahead of the others');
  await player.sleep(SETTLE_MS);
  const speak = player.start({ kind: 'cut', from: arbiter, to: 'any' }, 'the others must take over');
  player.start({ kind: 'partition', side: sides[0], from: sides[1] }, `each side needs ${actorName(arbiter)}`);
  await player.sleep(SETTLE_MS);
  const resumes = sides.map((side) => hold(player, side, arbiter));
  listen();
  player.crash(arbiter, 1, 'it must give up its role');
  const silent = new Set(sides);
  await player.next(({ kind, actor, other }) => {
    for (const side of silent) if (kind === 'send' && other === arbiter && side.includes(actor)) silent.delete(side);
    return silent.size === 0;
  });
  speak();
  return resumes;
}

function hold(player: TacticPlayer, side: readonly Address[], to: Address): () => void {
  const ends = side.map((from) => player.start({ kind: 'clog', from, to }, 'it waits for its turn'));
  return () => {
    for (const end of ends) end();
  };
}

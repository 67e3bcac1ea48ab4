import { actorName, isClient } from '#harness/simulation/address';
import { quantity } from '#kit/quantity';

import type { Observation, TacticPlayer } from './player';
import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * Isolates the store that serves clients until another one does, and then isolates that one. A replaced leader then
 * still has clients, or entries that nobody else has; a new leader has had no time to catch up.
 */
export interface ChaseFault extends TacticData {
  readonly kind: 'chase';
  readonly rounds: readonly ChaseRound[];
}

interface ChaseRound {
  /** The store is hit at its n-th answer. 0: as soon as it writes for a client. */
  readonly answers: number;
  /** Whether clients still reach the isolated store. */
  readonly keepsClients: boolean;
  /** Whether the isolated store restarts. See `startOver`. */
  readonly restarts: boolean;
}

const ANSWERS = [0, 0, 1, 1, 4, 12];
const ROUNDS_MAX = 5;

export const chase = tactic<ChaseFault>({
  kind: 'chase',
  countMax: 3,
  draw: (draw) => ({
    kind: 'chase',
    atMs: draw.atMs(),
    rounds: Array.from({ length: draw.amount(2, ROUNDS_MAX) }, (_, round) => ({
      answers: ANSWERS[draw.parameter(2 * round, 0, ANSWERS.length - 1)]!,
      keepsClients: draw.parameter(2 * round + 1, 0, 1) === 0,
      restarts: draw.parameter(2 * ROUNDS_MAX + round, 0, 2) === 2,
    })),
  }),
  describe: ({ rounds }) =>
    `the store that serves is isolated until another one serves, ${quantity(rounds.length, 'time')}`,
  async play({ rounds }, player) {
    let side: readonly number[] = [];
    let rejoin: (() => void) | undefined;
    const nextServer = (answers: number): Promise<Observation | undefined> => {
      let seen = 0;
      return player.next((event) => !side.includes(event.actor) && serves(event, answers) && ++seen >= answers);
    };
    for (const { answers, keepsClients, restarts } of rounds) {
      const victim = (await nextServer(answers))?.actor;
      if (victim === undefined) return;
      rejoin?.();
      side = player.minorityWith(victim);
      const reason = `${actorName(victim)} has just served a client`;
      rejoin = keepsClients ? player.separate(side, reason) : player.start({ kind: 'partition', side }, reason);
      if (restarts) await startOver(player, victim, side);
    }
    await nextServer(10);
  },
});

/**
 * The victim restarts with undecided work on its disk, and must not take that work for decided. It hears the rest of
 * its minority twice, and must not take them for a majority.
 */
async function startOver(player: TacticPlayer, victim: number, side: readonly number[]): Promise<void> {
  await player.sleep(SETTLE_MS);
  player.crash(victim, 1, 'its disk may have undecided work');
  for (const from of side)
    for (const to of side)
      if (from !== to) player.start({ kind: 'duplication', from, to, perMille: 1_000 }, 'a minority must stay one');
}

function serves({ kind, other }: Observation, answers: number): boolean {
  return answers > 0 ? kind === 'answer' : kind === 'write' && other !== undefined && isClient(other);
}

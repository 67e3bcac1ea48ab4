import { actorName, isClient } from '#harness/simulation/address';

import type { Observation } from './player';
import { type TacticData, tactic } from './tactic';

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
}

const ANSWERS = [0, 0, 1, 1, 4, 12];

export const chase = tactic<ChaseFault>({
  kind: 'chase',
  countMax: 3,
  draw: (draw) => ({
    kind: 'chase',
    atMs: draw.atMs(),
    rounds: Array.from({ length: draw.amount(2, 5) }, (_, round) => ({
      answers: ANSWERS[draw.parameter(2 * round, 0, ANSWERS.length - 1)]!,
      keepsClients: draw.parameter(2 * round + 1, 0, 1) === 0,
    })),
  }),
  describe: ({ rounds }) => `the store that serves is isolated until another one serves, ${rounds.length} times`,
  async play({ rounds }, player) {
    let side: readonly number[] = [];
    let rejoin: (() => void) | undefined;
    const nextServer = (answers: number): Promise<Observation | undefined> => {
      let seen = 0;
      return player.next((event) => !side.includes(event.actor) && serves(event, answers) && ++seen >= answers);
    };
    for (const { answers, keepsClients } of rounds) {
      const victim = (await nextServer(answers))?.actor;
      if (victim === undefined) return;
      rejoin?.();
      side = player.minorityWith(victim);
      const reason = `${actorName(victim)} has just served a client`;
      rejoin = keepsClients ? player.separate(side, reason) : player.start({ kind: 'partition', side }, reason);
    }
    await nextServer(10);
  },
});

function serves({ kind, other }: Observation, answers: number): boolean {
  return answers > 0 ? kind === 'answer' : kind === 'write' && other !== undefined && isClient(other);
}

import { actorName, isClient } from '#harness/simulation/address';

import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * Tests a takeover of which only one store knows. The store that serves is isolated. So is its heir, at a write, before
 * it can announce anything. The third store, the witness, restarts. Then it hears the two in turns.
 */
export interface HandoverFault extends TacticData {
  readonly kind: 'handover';
  /** How many writes the other stores cause among each other. The last one makes its store the heir. */
  readonly writes: number;
  /** Whether the heir returns first, and only until the witness writes. Otherwise the old store serves first. */
  readonly heirReturnsFirst: boolean;
}

export const handover = tactic<HandoverFault>({
  kind: 'handover',
  countMax: 3,
  draw: (draw) => ({
    kind: 'handover',
    atMs: draw.atMs(),
    writes: draw.parameter(0, 0, 3) === 0 ? 2 : 1,
    heirReturnsFirst: draw.parameter(1, 0, 1) === 0,
  }),
  describe: () => 'a store is isolated while it takes over, and its witness restarts and hears both stores in turns',
  async play({ writes, heirReturnsFirst }, player) {
    const old = await player.answers(12);
    if (old === undefined) return;
    const oldReturns = player.separate([old], 'another store must take over');
    let seen = 0;
    const write = await player.next(
      ({ kind, other = old }) => kind === 'write' && other !== old && !isClient(other) && ++seen >= writes,
    );
    if (write === undefined) return;
    const heir = write.actor;
    const heirReturns = player.separate([heir], `nobody may learn what ${actorName(heir)} has just written`);
    await player.sleep(SETTLE_MS);
    for (const witness of player.storesExcept(old, heir)) player.crash(witness, 1, 'only its disk remains');
    if (heirReturnsFirst) {
      heirReturns();
      await player.next(({ kind, other }) => kind === 'write' && other === heir);
      player.separate([heir], 'its work stays half done');
      oldReturns();
    } else {
      oldReturns();
      await player.answers(10);
      player.separate([old], `${actorName(heir)} must take over`);
      heirReturns();
    }
    await player.answers(15);
  },
});

import { actorName, isClient } from '#harness/simulation/address';

import type { Observation, TacticPlayer } from './player';
import { SETTLE_MS, type TacticData, tactic } from './tactic';

/**
 * Two stores take over in turns, and each is interrupted just after it has made another store write. So each leaves
 * half-done work that contradicts the other's. For Raft, this is figure 8 of Ongaro & Ousterhout (2014).
 */
export interface InterruptionFault extends TacticData {
  readonly kind: 'interruption';
  /** How many writes the rival causes until it is interrupted. */
  readonly rivalWrites: number;
  /** How many writes the first store causes after its return. */
  readonly returnWrites: number;
}

/** Long enough for a waiting client to try each store again. */
const RETRY_MS = 350;

export const interruption = tactic<InterruptionFault>({
  kind: 'interruption',
  countMax: 3,
  draw: (draw) => ({
    kind: 'interruption',
    atMs: draw.atMs(),
    rivalWrites: draw.parameter(0, 0, 4) === 0 ? 2 : 1,
    returnWrites: [2, 2, 2, 2, 1, 3][draw.parameter(1, 0, 5)]!,
  }),
  describe: () => 'two stores take over in turns, and each is cut off just after it has made another store write',
  async play({ rivalWrites, returnWrites }, player) {
    await player.answers(8);
    const write = await player.next(({ kind, other }) => kind === 'write' && isClient(other ?? 0));
    if (write?.other === undefined) return;
    const { actor: first, other: client } = write;
    // Otherwise the client's retry gives the rival the same update, and nothing is lost if the rival's work prevails.
    const detours = player
      .storesExcept(first)
      .map((to) => player.start({ kind: 'cut', from: client, to }, `only ${actorName(first)} may know its request`));
    const firstReturns = player.separate([first], `${actorName(first)} has just written for a client`);
    const rival = (await causedWrite(player, rivalWrites, (sender) => sender !== first))?.other;
    if (rival === undefined) return;
    await interrupt(player, rival, 0);
    const rivalReturns = player.separate([rival], 'its work stays half done');
    firstReturns();
    if ((await causedWrite(player, returnWrites, (sender) => sender === first)) === undefined) return;
    await interrupt(player, first, RETRY_MS);
    player.separate([first], 'its work stays half done');
    rivalReturns();
    for (const end of detours) end();
    await player.answers(15);
  },
});

/** Waits until the messages of one store that `fits` have caused `count` writes. Returns the last one. */
function causedWrite(
  player: TacticPlayer,
  count: number,
  fits: (sender: number) => boolean,
): Promise<Observation | undefined> {
  const seen = new Map<number, number>();
  return player.next(({ kind, other }) => {
    if (kind !== 'write' || other === undefined || isClient(other) || !fits(other)) return false;
    seen.set(other, (seen.get(other) ?? 0) + 1);
    return seen.get(other) === count;
  });
}

/** No store hears `store` any more. It still gets their answers, `delayMs` late, and has time to act on them. */
async function interrupt(player: TacticPlayer, store: number, delayMs: number): Promise<void> {
  const others = player.storesExcept(store);
  const cuts = others.map((to) => player.start({ kind: 'cut', from: store, to }, 'it has just made a store write'));
  if (delayMs > 0) {
    const stalls = others.map((from) => player.start({ kind: 'clog', from, to: store }, 'clients retry meanwhile'));
    await player.sleep(delayMs);
    for (const end of stalls) end();
  }
  await player.sleep(SETTLE_MS);
  for (const end of cuts) end();
}

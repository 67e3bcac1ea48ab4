import { actorName } from '#harness/simulation/address';

import { type TacticData, tactic } from './tactic';

/** Hits a store just after it has acted. At that moment, its disk and its messages are most likely to disagree. */
export interface AmbushFault extends TacticData {
  readonly kind: 'ambush';
  /** An index into `TRIGGERS`. */
  readonly trigger: number;
  /** An index into `BLOWS`. */
  readonly blow: number;
  readonly durationMs: number;
}

const TRIGGERS = [
  { kind: 'answer', text: 'has answered a client' },
  { kind: 'write', text: 'has begun a write' },
  { kind: 'send', text: 'has sent a message' },
] as const;

const BLOWS = [
  'it restarts',
  'it crashes',
  'it is isolated',
  'all stores lose their power',
  'the next write of each store fails, and soon all lose their power',
] as const;

/** Few enough that a store has hardly rewritten what a failed write has left out. */
const ANSWERS_AFTER_ERROR = 6;

const triggerOf = ({ trigger }: AmbushFault) => TRIGGERS[trigger] ?? TRIGGERS[0];
const blowOf = ({ blow }: AmbushFault) => BLOWS[blow] ?? BLOWS[0];

export const ambush = tactic<AmbushFault>({
  kind: 'ambush',
  countMax: 14,
  draw: (draw) => ({
    kind: 'ambush',
    atMs: draw.atMs(),
    trigger: draw.parameter(0, 0, TRIGGERS.length - 1),
    blow: draw.parameter(1, 0, BLOWS.length - 1),
    durationMs: draw.lateness(50, 500),
  }),
  describe: (fault) => `when a store ${triggerOf(fault).text}, ${blowOf(fault)}`,
  async play(fault, player) {
    const [trigger, blow] = [triggerOf(fault), blowOf(fault)];
    const victim = (await player.next(({ kind }) => kind === trigger.kind))?.actor;
    if (victim === undefined) return;
    const reason = `${actorName(victim)} ${trigger.text}`;
    if (blow === 'it restarts') player.crash(victim, 1, reason);
    else if (blow === 'it crashes') player.crash(victim, fault.durationMs, reason);
    else if (blow === 'it is isolated') {
      player.separate(player.minorityWith(victim), reason);
      await player.sleep(fault.durationMs);
    } else if (blow === 'all stores lose their power') {
      for (const store of player.storesExcept()) player.crash(store, 1, reason);
    } else {
      for (const store of player.storesExcept()) player.failWrite(store, 1, reason);
      await player.answers(ANSWERS_AFTER_ERROR);
      for (const store of player.storesExcept()) player.crash(store, 1, 'only its disk remains');
    }
  },
});

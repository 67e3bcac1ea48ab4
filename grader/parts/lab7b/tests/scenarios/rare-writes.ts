/** The scenario of lab7b that strikes at writes that a design seldom makes: those of compactions and catch-ups. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { Observation } from '#harness/simulation/faults/tactics/player';

import { readAt } from './each-server';
import { RETRY_MS } from './late-messages';
import { ScriptRound, startScript } from './round';
import { inTime } from './scripts';
import { PROGRESS_MS } from './workload';

interface Strike {
  /** A laggard has been down, and catches up. The other victims are struck when they delete records. */
  readonly victim: 'serving' | 'follower' | 'laggard';
  /** Counts the victim's writes, from its restart or from its first deletion. */
  readonly nthWrite: number;
  readonly fault: 'power loss' | 'disk error';
}

const STRIKES = (['power loss', 'disk error'] as const).flatMap((fault): Strike[] => [
  ...[1, 2].flatMap((nthWrite) => (['serving', 'follower'] as const).map((victim) => ({ victim, nthWrite, fault }))),
  ...[1, 2, 3].map((nthWrite) => ({ victim: 'laggard' as const, nthWrite, fault })),
]);

/** Every second update has this many characters, so `UPDATES_MAX` updates exceed the limit of a disk. */
const FILLER_CHARACTERS = 4_000;
const UPDATES_MAX = 220;
const UPDATES_MISSED = 120;

/**
 * Two servers execute updates until one of them is struck. It restarts, takes part in one more update, and then answers
 * a get together with the third server, which has missed all this.
 */
export async function rareWrites(context: ScenarioContext): Promise<void> {
  const group = startScript(context);
  const [reader, writer] = [group.client(), group.client()];
  let hasDeleted = true;
  for (const [number, strike] of STRIKES.entries()) {
    const isLaggard = strike.victim === 'laggard';
    if (!isLaggard && !hasDeleted) continue;
    const [round, key] = [new ScriptRound(group), `k${number}`];
    const update = (i: number): Promise<unknown> =>
      i % 2 === 0
        ? inTime(group, writer, { kind: 'append', key, value: `${i};` })
        : inTime(group, writer, { kind: 'put', key: 'other', value: `${i}`.padStart(FILLER_CHARACTERS, '.') });
    const [serving, follower, outsider] = await round.begin(writer, key);
    const victim = strike.victim === 'serving' ? serving : follower;
    if (isLaggard) {
      victim.crash('lost');
      for (let i = -UPDATES_MISSED; i < 0; i++) await update(i);
      victim.restart();
    }
    outsider.crash('lost');

    let writes = 0;
    const isTarget = ({ kind, actor, hasDeletes }: Observation): boolean =>
      kind === 'write' &&
      actor === victim.id &&
      (isLaggard || writes > 0 || hasDeletes === true) &&
      ++writes === strike.nthWrite;
    void context.tactics.next(isTarget, UPDATES_MAX * PROGRESS_MS).then((write) => {
      if (write === undefined) return;
      if (strike.fault === 'power loss') context.tactics.crash(victim.id, 1, 'its write is incomplete');
      else context.tactics.failWrite(victim.id, 1, 'a rare write can fail, too');
    });
    for (let i = 0; i < UPDATES_MAX && writes < strike.nthWrite; i++) await update(i);
    if (!isLaggard) hasDeleted = writes > 0;
    await update(UPDATES_MAX);
    await context.simulation.sleep(RETRY_MS);

    victim.heal();
    victim.crash('lost');
    victim.restart();
    await readAt(group, victim, [outsider], reader, [key]);
    await round.finish(reader, [key, 'other']);
  }
}

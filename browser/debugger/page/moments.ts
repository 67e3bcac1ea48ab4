import type { Moment } from '#cli/debug/messages';

import type { Branch } from './branch';
import type { Connection } from './connection';
import { firstAfter } from './window';

/** A moment has some 20 kB. */
const KEPT_MAX = 300;
/** So many steps back are ready after the first one. */
const READY = 8;

/**
 * The moments of the runs, as the worker shows them. A simulation cannot go back: the worker repeats the run, so the
 * page remembers moments.
 */
export class Moments {
  private readonly kept = new Map<string, Moment>();

  constructor(private readonly connection: Connection) {}

  /** @param from the step that is shown now */
  async at(branch: Branch, step: number, from: number): Promise<Moment> {
    // A moment that was kept has no trace, because its branch knew that already. A new branch with the same decisions
    // does not.
    const kept = step <= branch.steps ? this.kept.get(nameOf(branch, step)) : undefined;
    if (kept !== undefined) return kept;
    // One repetition brings the moments to which the reader will probably go back next.
    const earlier = step < from && from - step < branch.steps / 2 ? stepsBefore(branch, step) : [];
    for (const one of earlier) await this.ask(branch, one);
    return this.ask(branch, step);
  }

  private async ask(branch: Branch, step: number): Promise<Moment> {
    const { decisions, steps: knownSteps } = branch;
    const moment = await this.connection.ask({ kind: 'show', step, decisions, knownSteps });
    if (moment.step === step && step <= knownSteps) this.keep(nameOf(branch, step), moment);
    return moment;
  }

  private keep(name: string, moment: Moment): void {
    this.kept.set(name, moment);
    if (this.kept.size > KEPT_MAX) this.kept.delete(this.kept.keys().next().value!);
  }
}

/** Later decisions do not change a moment. */
function nameOf({ decisions }: Branch, step: number): string {
  return JSON.stringify([step, ...decisions.filter((one) => one.step <= step)]);
}

/**
 * The step to which a reader goes back: before the last one that did something. Most steps are timers without an
 * effect.
 */
export function stepBefore({ trace, decisions }: Branch, step: number): number {
  const recorded = trace[firstAfter(trace, step) - 1]?.step ?? 0;
  const decided = decisions.findLast((one) => one.step <= step)?.step ?? 0;
  return Math.max(0, Math.max(recorded, decided) - 1);
}

function stepsBefore(branch: Branch, step: number): readonly number[] {
  const steps: number[] = [];
  for (
    let one = stepBefore(branch, step);
    steps.length < READY && one < (steps[0] ?? step);
    one = stepBefore(branch, one)
  )
    steps.unshift(one);
  return steps;
}

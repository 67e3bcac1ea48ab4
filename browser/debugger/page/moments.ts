import type { Moment } from '#cli/debug/messages';

import type { Branch } from './branch';
import type { WorkerConnection } from './connection';
import { firstAfter } from './trace-steps';

/** The maximum number of cached moments (states of the simulation between two events). Each takes about 20 kB. */
const KEPT_MAX = 300;
/** When the user steps back, the states of this many earlier steps are prefetched. */
const READY = 8;

/**
 * A cache of the moments (states between two events) that the worker has computed. A simulation cannot run backwards,
 * so each step back would otherwise replay the run.
 */
export class Moments {
  private readonly kept = new Map<string, Moment>();

  constructor(private readonly connection: WorkerConnection) {}

  /**
   * Returns the state of the simulation after `step` events of a branch.
   * @param from the step that the page currently shows
   */
  async at(branch: Branch, step: number, from: number): Promise<Moment> {
    // A cached moment does not include the trace. So use the cache only if this branch already has the trace up to the
    // step.
    const kept = step <= branch.steps ? this.kept.get(nameOf(branch, step)) : undefined;
    if (kept !== undefined) return kept;
    // When going back, use the same replay to prefetch the moments that the user will probably visit next.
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

/** The cache key of the state at `step`. It ignores decisions for later steps, which cannot affect that state. */
function nameOf({ decisions }: Branch, step: number): string {
  return JSON.stringify([step, ...decisions.filter((one) => one.step <= step)]);
}

/**
 * The step to which the "back" button goes: the one just before the last step that had an effect. This skips many
 * steps, because most are timers without an effect.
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

import { print } from '#cli/print';
import { quantity } from '#kit/quantity';

import type { FinishedSubmission } from './class-folder';
import { nameWithId } from './describe';

/** Prints a line for each submission that is done, with an estimate of the time that is left. */
export class ClassProgress {
  done = 0;
  private graded = 0;
  private readonly begunMs = performance.now();

  constructor(private readonly total: number) {}

  finished({ result }: FinishedSubmission, isKnown: boolean): void {
    if (result.state === 'missing') return;
    this.done++;
    const { state, earned, reason } = result;
    // The summary lists the submissions for which no test runs.
    if (isKnown || (state !== 'graded' && state !== 'no verdict')) return;
    this.graded++;
    const name = nameWithId(result).replace(/\s+/g, ' ');
    print(`${this.count()}  ${name}: ${reason ?? quantity(earned, 'point')}${this.timeLeft()}`);
  }

  private count(): string {
    return `${String(this.done).padStart(String(this.total).length)}/${this.total}`;
  }

  private timeLeft(): string {
    const left = this.total - this.done;
    const minutes = ((performance.now() - this.begunMs) / this.graded / 60_000) * left;
    if (left === 0) return '';
    return minutes < 1 ? '  (less than a minute left)' : `  (about ${quantity(Math.round(minutes), 'minute')} left)`;
  }
}

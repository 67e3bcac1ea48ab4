import { print } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { quantity } from '#kit/quantity';

import type { FinishedSubmission } from './class-folder';
import { nameWithId } from './describe';

/** Prints a line for each submission that is done, with an estimate of the time that is left. */
export class ClassProgress {
  done = 0;
  private graded = 0;
  private readonly begunMs = performance.now();

  constructor(private readonly total: number) {
    this.show();
  }

  finished({ result }: FinishedSubmission, isKnown: boolean): void {
    if (result.state === 'missing') return;
    const { state, earned, reason } = result;
    // The summary lists the submissions for which no test runs.
    const hasRun = !isKnown && (state === 'graded' || state === 'no verdict');
    this.step(nameWithId(result), hasRun ? (reason ?? quantity(earned, 'point')) : undefined);
  }

  /** @param outcome `undefined` if no job has run. Then no line is printed */
  step(name: string, outcome: string | undefined): void {
    this.done++;
    this.show();
    if (outcome === undefined) return;
    this.graded++;
    print(`${this.count()}  ${name.replace(/\s+/g, ' ')}: ${outcome}${this.timeLeft()}`);
  }

  private show(): void {
    showProgress(`Running the submissions: ${this.done} of ${this.total} done`);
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

import type { Searched } from '#cli/debug/messages';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { quantity } from '#kit/quantity';

import type { WorkerConnection } from './connection';
import { milliseconds } from './trace-steps';

const RUNS_MAX = 2_000;

interface SearchStart {
  readonly step: number;
  /** The virtual time of that step, in microseconds. */
  readonly at: number;
  /** The decisions that lead to that step. */
  readonly decisions: readonly DecisionAt[];
}

/** Lets the worker search for a violation, and puts its progress and its result into words. */
export class Searcher {
  isRunning = false;
  /** The progress of the running search, or the result of the last one. */
  status = '';

  /** @param progressed called when `status` has changed */
  constructor(
    private readonly connection: WorkerConnection,
    private readonly progressed: () => void,
  ) {}

  /** @param show shows the way to a violation as a branch, and returns the name of that branch */
  async run(
    { step, at, decisions }: SearchStart,
    show: (found: NonNullable<Searched['found']>) => Promise<string>,
  ): Promise<void> {
    const say = (status: string): void => {
      this.status = `Search from ${milliseconds(at)}: ${status}`;
      this.progressed();
    };
    this.isRunning = true;
    say('starting …');
    const { runs, states, depth, isExhaustive, found } = await this.connection
      .ask({ kind: 'search', step, decisions, maxRuns: RUNS_MAX }, (done) => say(`${quantity(done, 'run')} …`))
      .finally(() => (this.isRunning = false));
    const tried = `${quantity(runs, 'run')}, ${states} of them different`;
    if (found !== undefined)
      return say(`“${await show(found)}” is the shortest way to a failure (${found.end.property}). It took ${tried}.`);
    if (runs === 1 && isExhaustive) return say('the next events can happen in only one order.');
    const covered = depth === 0 ? '' : ` These include all runs with ${quantity(depth, 'more decision')}.`;
    say(`no violation in ${tried}.${covered}`);
  }

  stop(): void {
    if (this.isRunning) this.connection.stop();
  }
}

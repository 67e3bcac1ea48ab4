import { wantsProcessor } from '#server/system/wants-processor';

/** Only Linux tells a sleeping process from a slow one, so other systems get more time. */
const SLEEPING_CHECKS_MAX = process.platform === 'linux' ? 10 : 120;

/** Lets a parent notice that Node waits forever at its start, as it does if it gets only some of its threads. */
export class StartWatch {
  private sleepingChecks = 0;

  /** Call it once per second during the start. @param ids the child and its descendants */
  hangs(ids: readonly number[]): boolean {
    this.sleepingChecks = ids.some(wantsProcessor) ? 0 : this.sleepingChecks + 1;
    return this.sleepingChecks > SLEEPING_CHECKS_MAX;
  }
}

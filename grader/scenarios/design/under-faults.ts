import type { ScenarioContext } from '#harness/scenario/context';
import { DesignGroup } from '#harness/scenario/design/design-group';
import { purpose } from '#harness/simulation/choices/choices';

import { MixedWorkload, PROGRESS_MS } from './workload';

const SERVERS = purpose('design: how many servers');
const CLIENTS = 5;

/**
 * Clients work until `untilMs` has passed and all tactics have ended. Then all faults end, and the history is checked.
 * @param hasFive whether a third of the seeds have five servers instead of three
 */
export function underFaults(untilMs: number, hasFive: boolean): (context: ScenarioContext) => Promise<void> {
  return async (context) => {
    const { simulation } = context;
    const count = hasFive && simulation.choices.choose(SERVERS, 0, 0, 3) === 0 ? 5 : 3;
    const group = new DesignGroup(context, context.storeCount(count, 3));
    const workload = new MixedWorkload(group, CLIENTS);
    context.injectFaults(group.servers, { untilMs, longestMs: 1_500 });
    group.start();
    let continues = true;
    const working = workload.runWhile(() => continues);
    await Promise.race([working, Promise.all([simulation.sleep(untilMs + 300), context.tactics.finished()])]);
    continues = false;
    context.heal();
    await context.within(PROGRESS_MS, 'the last operations', working);
    await workload.audit();
  };
}

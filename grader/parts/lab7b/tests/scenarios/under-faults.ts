import type { ScenarioContext } from '#harness/scenario/context';
import { DesignGroup } from '#harness/scenario/design/design-group';
import { purpose } from '#harness/simulation/choices/choices';

import { readAtOthers } from './each-server';
import { LOG, MixedWorkload, PROGRESS_MS } from './workload';

const SERVERS = purpose('design: how many servers');
const WORKLOAD = purpose('design: which workload');
const AUDIT = purpose('design: whether other servers serve at the end');
const CLIENTS = 5;

/** One to three writers, and sometimes a reader. With few operations, later ones rarely repair or hide a mistake. */
export function fewClients(group: DesignGroup): MixedWorkload {
  const choose = (ordinal: number, bound: number): number =>
    group.context.simulation.choices.choose(WORKLOAD, 0, ordinal, bound);
  const writerCount = [1, 2, 2, 2, 3][choose(0, 5)]!;
  const readerCount = choose(1, 2);
  const options = { allWrite: readerCount === 0, hasOneKey: choose(2, 4) > 0, hasProbe: true };
  return new MixedWorkload(group, writerCount + readerCount, options);
}

/**
 * Clients work until `untilMs` has passed and all tactics have ended. Then all faults end, and the history is checked.
 * @param hasFive whether a third of the seeds have five servers instead of three
 */
export function underFaults(
  untilMs: number,
  hasFive: boolean,
  createWorkload = (group: DesignGroup) => new MixedWorkload(group, CLIENTS),
): (context: ScenarioContext) => Promise<void> {
  return async (context) => {
    const { simulation } = context;
    const count = hasFive && simulation.choices.choose(SERVERS, 0, 0, 3) === 0 ? 5 : 3;
    const group = new DesignGroup(context, context.storeCount(count, 3));
    const workload = createWorkload(group);
    context.injectFaults(group.servers, { untilMs, longestMs: 1_500 });
    group.start();
    let continues = true;
    const working = workload.runWhile(() => continues);
    await Promise.race([working, Promise.all([simulation.sleep(untilMs + 300), context.tactics.finished()])]);
    continues = false;
    context.heal();
    await context.within(PROGRESS_MS, 'the last operations', working);
    await workload.audit();
    if (simulation.choices.choose(AUDIT, 0, 0, 2) === 0) await readAtOthers(group, workload.clients[0]!, [LOG]);
    group.checkHistory();
  };
}

import type { Stage } from '#browser/figures/scene';
import { StoreClient } from '#harness/scenario/store/store-client';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf } from '#kit/bytes';

import { nowMs } from './steps';

/**
 * A client that writes `x=1`, `x=2` and so on, without end.
 * @param onAnswer is called for each acknowledged put
 */
export async function writeSteadily(
  stage: Stage,
  group: StoreGroup,
  pauseMs: number,
  onAnswer?: (value: number, waitedMs: number) => void,
): Promise<never> {
  const { context } = stage;
  const client = new StoreClient(context.simulation, context.client(), group);
  for (let value = 1; ; value++) {
    const begunMs = nowMs(stage);
    const { kind } = await client.put(bytesOf('x'), bytesOf(`${value}`));
    if (kind === 'answered') onAnswer?.(value, nowMs(stage) - begunMs);
    await context.simulation.sleep(pauseMs);
  }
}

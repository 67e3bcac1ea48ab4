/** The settings of the scripted tests of elections, membership changes and leader transfers. */
import * as shared from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { RaftConfig } from '#kit/raft/config';

export const TIMEOUTS: readonly Setting[] = [shared.ELECTION_TIMEOUT, shared.HEARTBEAT_INTERVAL];

/** For the tests of functions that must ignore these limits. */
export const APPEND_LIMITS: readonly Setting[] = [shared.APPEND_BYTES, { ...shared.INFLIGHT_APPENDS, values: [1, 3] }];

export function appendLimits(context: ScenarioContext): Partial<RaftConfig> {
  const { maxAppendBytes, maxInflightAppends } = shared.raftSettings(context);
  return { maxAppendBytes, maxInflightAppends };
}

/**
 * A log of a few entries crosses 2^32 with the first value, where 32-bit arithmetic overflows. With the second value,
 * its numbers get another digit, so that their order as texts is wrong. The same holds for `TERM_OFFSET`.
 */
export const INDEX_OFFSET = { ...shared.INDEX_OFFSET, values: [2 ** 32 - 5, 10 ** 10 - 5] };

export const TERM_OFFSET = { ...shared.TERM_OFFSET, values: [2 ** 32 - 4, 10 ** 10 - 4] };

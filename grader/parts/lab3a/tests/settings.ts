import { INDEX_OFFSET, TERM_OFFSET, TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import type { Setting } from '#harness/scenario/settings';

/** For the tests of a `MemberNode`, whose timeouts are fixed. */
export const OFFSETS: readonly Setting[] = [INDEX_OFFSET, TERM_OFFSET];

export const GROUP_SETTINGS: readonly Setting[] = [...TIMEOUTS, ...OFFSETS];

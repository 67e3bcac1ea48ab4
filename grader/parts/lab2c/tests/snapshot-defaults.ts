import type { TestDefinition } from '#grader/catalogue/define-test';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { paper } from '#grader/parts/scenarios/references';
import type { StoreGroupOptions } from '#harness/scenario/store/store-group';

/** Shared by the tests of lab2c. */
export const SNAPSHOT_DEFAULTS = {
  ...STORE_DEFAULTS,
  references: paper('section 7'),
} satisfies Partial<TestDefinition>;

/** The maximum number of entries in a log. It is small, so that a run of a few seconds compacts its logs many times. */
export const LOG_LIMIT = 40;

/** Snapshots have several pieces, so that pieces can be lost or reordered. */
export const COMPACTING_CONFIG: StoreGroupOptions['config'] = {
  compacts: true,
  logEntriesLimit: LOG_LIMIT,
  logEntriesThreshold: LOG_LIMIT / 2,
  snapshotChunkBytes: 64,
};

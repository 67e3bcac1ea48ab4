/** The settings of the scripted tests. These have two seeds, so each setting has one value besides its default. */
import { EPOCH_OFFSET } from '#grader/parts/scenarios/regions/settings';
import {
  ALL_FIELDS,
  ID_OFFSET,
  INDEX_OFFSET,
  KEY_PREFIX,
  TERM_OFFSET,
  VALUE_PREFIX,
} from '#grader/parts/scenarios/settings';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import type { Setting } from '#harness/scenario/settings';

/** It does not fit into 32 bits, and the numbers after it get one more digit, so their texts are in another order. */
const OFFSET = 10 ** 10 - 10;

export const FIELD_SETTINGS: readonly Setting[] = [
  ALL_FIELDS,
  ...[ID_OFFSET, INDEX_OFFSET, TERM_OFFSET, EPOCH_OFFSET].map((setting) => ({ ...setting, values: [OFFSET] })),
  { ...KEY_PREFIX, values: [300] },
  { ...VALUE_PREFIX, values: [300] },
  READY_PADDING,
];

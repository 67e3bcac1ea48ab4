import type { Setting } from '#harness/scenario/settings';

export const LIMIT_OFFSET: Setting<number> = {
  name: 'scanLimitOffset',
  meaning: 'A number that is added to the limit of each scan.',
  default: 0,
  values: [0, 0, 2 ** 31],
};

export const HISTORY_LENGTH: Setting<number> = {
  name: 'recordsPerKey',
  meaning: 'The maximum number of records that a key has before a scan.',
  default: 3,
  values: [3, 24],
};

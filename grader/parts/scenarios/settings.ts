/**
 * The settings that the tests of several labs draw. A test lists those that it varies in `settings`. For other values,
 * it lists a copy: `{ ...ELECTION_TIMEOUT, values: [8, 12] }`.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { RaftConfig } from '#kit/raft/config';

export const ELECTION_TIMEOUT: Setting<number> = {
  name: 'electionTicks',
  meaning: 'The shortest election timeout, in ticks.',
  default: 10,
  values: [7, 16],
};

export const HEARTBEAT_INTERVAL: Setting<number> = {
  name: 'heartbeatTicks',
  meaning: 'The interval between two heartbeats of a leader, in ticks.',
  default: 2,
  values: [1, 3],
};

export const APPEND_BYTES: Setting<number> = {
  name: 'maxAppendBytes',
  meaning: 'The maximum size of the data in one append. With 1, most appends have a single entry.',
  default: 1024 * 1024,
  values: [1, 8],
};

export const INFLIGHT_APPENDS: Setting<number> = {
  name: 'maxInflightAppends',
  meaning: 'The maximum number of appends in flight to one follower.',
  default: 64,
  values: [1, 3, 64],
};

type RaftSettings = Required<
  Pick<RaftConfig, 'electionTicks' | 'heartbeatTicks' | 'maxAppendBytes' | 'maxInflightAppends'>
>;

/** The fields of `RaftConfig` that a run may have drawn. */
export function raftSettings(context: ScenarioContext): RaftSettings {
  return {
    electionTicks: context.setting(ELECTION_TIMEOUT),
    heartbeatTicks: context.setting(HEARTBEAT_INTERVAL),
    maxAppendBytes: context.setting(APPEND_BYTES),
    maxInflightAppends: context.setting(INFLIGHT_APPENDS),
  };
}

export const ALL_FIELDS: Setting<boolean> = {
  name: 'allFields',
  meaning:
    'Whether a test adds cases with unusual values: distinct in each field, almost equal, far apart, or extreme.',
  default: false,
  values: [true],
};

export const EXTREME_KEYS: Setting<boolean> = {
  name: 'extremeKeys',
  meaning: 'Whether a test adds a case with keys at the ends of the key space, and keys that look like encoded ones.',
  default: false,
  values: [true],
};

export const CLUSTER_INPUTS: Setting<boolean> = {
  name: 'clusterInputs',
  meaning: 'Whether a test adds inputs that your code gets in a real cluster.',
  default: false,
  values: [true],
};

export const ID_OFFSET: Setting<number> = {
  name: 'idOffset',
  meaning: 'A number that is added to the ids.',
  default: 0,
  values: [2 ** 32, 10 ** 10 - 3],
};

export const KEY_PREFIX: Setting<number> = {
  name: 'keyPrefixBytes',
  meaning: 'The length of a prefix that the keys have in common.',
  default: 0,
  values: [40, 300],
};

export const VALUE_PREFIX: Setting<number> = {
  name: 'valuePrefixBytes',
  meaning: 'The length of a prefix that the values have in common.',
  default: 0,
  values: [40, 300],
};

export const TERM_OFFSET: Setting<number> = {
  name: 'termOffset',
  meaning: 'A number that is added to the terms.',
  default: 0,
  values: [2 ** 31, 2 ** 32],
};

export const INDEX_OFFSET: Setting<number> = {
  name: 'indexOffset',
  meaning: 'A number that is added to the indexes of entries.',
  default: 0,
  values: [2 ** 31, 2 ** 32],
};

/** Puts the run's prefix before a key or a value. Empty bytes stay empty, because they often mean "none". */
export function withPrefix(context: ScenarioContext, prefix: Setting<number>, bytes: Uint8Array): Uint8Array {
  const length = bytes.length === 0 ? 0 : context.setting(prefix);
  if (length === 0) return bytes;
  const result = new Uint8Array(length + bytes.length);
  // A prefix repeats the alphabet, so that bytes which are copied to another position differ.
  for (let position = 0; position < length; position++) result[position] = 0x61 + (position % 26);
  result.set(bytes, length);
  return result;
}

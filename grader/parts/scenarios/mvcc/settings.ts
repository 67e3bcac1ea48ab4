/** The settings of the tests that call a solution on one region, and the data that follow from them. */
import { CLUSTER_INPUTS, KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import type { ScenarioContext } from '#harness/scenario/context';
import { hasPadding } from '#harness/scenario/padding';
import type { Setting } from '#harness/scenario/settings';
import { concatBytes } from '#kit/bytes';
import { composeTimestamp } from '#kit/timestamp';

import { ROOMY_STEP } from './padded-history';

const BINARY_DATA: Setting<boolean> = {
  name: 'binaryData',
  meaning: 'Whether keys and values contain bytes that are not UTF-8.',
  default: false,
  values: [true, false],
};

export const TIMESTAMP_OFFSET: Setting<number> = {
  name: 'timestampOffsetMs',
  meaning: 'Milliseconds that are added to all timestamps. With the drawn values, these exceed 2^53 and 2^63.',
  default: 0,
  values: [1_767_225_600_001, 2 ** 45 + 1],
};

export const TTL_UNIT: Setting<number> = {
  name: 'ttlUnitMs',
  meaning: 'The TTLs of locks are small multiples of this number of milliseconds.',
  default: 1000,
  values: [7, 5_000_000_001],
};

export const UNFINISHED_TRANSACTIONS: Setting<boolean> = {
  name: 'unfinishedTransactions',
  meaning:
    'Whether transactions stop between neighbouring keys. They prewrite, commit or roll back only some of their keys.',
  default: false,
  values: [true],
};

/** The settings that `RunData` reads. */
export const DATA_SETTINGS: readonly Setting[] = [KEY_PREFIX, VALUE_PREFIX, BINARY_DATA, TIMESTAMP_OFFSET, TTL_UNIT];

const NOT_UTF8 = Uint8Array.of(0xff, 0x00, 0x80);

/** Turns the short keys and small numbers of a test into those of this run. Their order stays the same. */
export class RunData {
  constructor(private readonly context: ScenarioContext) {}

  get hasClusterInputs(): boolean {
    return this.context.setting(CLUSTER_INPUTS);
  }

  key(key: Data): Uint8Array {
    return withPrefix(this.context, KEY_PREFIX, this.bytes(key));
  }

  value(value: Data): Uint8Array {
    return withPrefix(this.context, VALUE_PREFIX, this.bytes(value));
  }

  timestamp(timestamp: bigint | number): bigint {
    return composeTimestamp({ physicalMs: this.context.setting(TIMESTAMP_OFFSET), logical: 0 }) + BigInt(timestamp);
  }

  /** The distance between consecutive timestamps of a random test. With padding, many records fit between them. */
  get step(): bigint {
    return hasPadding(this.context) ? ROOMY_STEP : 1n;
  }

  ttlMs(units = 3): number {
    return units * this.context.setting(TTL_UNIT);
  }

  private bytes(data: Data): Uint8Array {
    const bytes = dataBytes(data);
    return bytes.length > 0 && this.context.setting(BINARY_DATA) ? concatBytes(NOT_UTF8, bytes) : bytes;
  }
}

import { composeTimestamp } from '#kit/timestamp';

/**
 * A realistic timestamp, above 2^53. If it is converted to a `number`, it cannot be distinguished from the next
 * timestamps.
 */
export const LARGE = composeTimestamp({ physicalMs: 1_700_000_000_000, logical: 0 });

/** A case that adds a `base` to its timestamps runs once with small timestamps, and once with realistic ones. */
export const BASES: readonly bigint[] = [0n, LARGE];

/** More than an hour after the small timestamps of the tests. By then, their locks have expired. */
export const MUCH_LATER = 1n << 40n;

import { composeTimestamp } from '#kit/timestamp';

/**
 * A realistic timestamp, above 2^53. If it is converted to a `number`, it cannot be distinguished from the next
 * timestamps.
 */
export const LARGE = composeTimestamp({ physicalMs: 1_700_000_000_000, logical: 0 });

export const VALUE = new Uint8Array(100).fill(0x76);
export const SCANNED_ENTRIES = 20;

/**
 * The operations that are measured. Each rejects if it was not acknowledged, or if a read missed data that was written
 * before.
 */
export interface MeasuredDatabase {
  put(key: Uint8Array): Promise<void>;
  get(key: Uint8Array): Promise<void>;
  /** Reads `SCANNED_ENTRIES` entries from `start` on. */
  scan(start: Uint8Array): Promise<void>;
  /** Puts all keys, or none of them. */
  transaction(keys: readonly Uint8Array[]): Promise<void>;
}

/** @throws Error if a read did not find what was put before */
export function checkFound(found: number, expected: number): void {
  if (found !== expected) throw new Error(`a read found ${found} instead of ${expected}`);
}

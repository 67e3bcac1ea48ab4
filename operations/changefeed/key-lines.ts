import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { shown } from '#operations/kv/dump-format';
import { toHex } from '#kit/bytes';
import type { Change } from '#kit/changes/change';

/** How changes are printed. */
export interface ChangeLines {
  /** Called before each batch of changes is printed, also before an empty one. */
  refresh(): Promise<void>;
  /** @throws UsageError if the feed lacks changes from this timestamp on, and so must end */
  checkComplete(timestamp: bigint): Promise<void>;
  /** Formats a change as one line, without a newline. */
  lineOf(change: Change): Promise<string>;
}

/** Prints changes as `{"key":"a","value":"1","timestamp":"468532103168032768"}`. The value of a deleted key is null. */
export class KeyLines implements ChangeLines {
  private readonly show: (bytes: Uint8Array) => string | { hex: string };

  constructor(isHex: boolean) {
    this.show = isHex ? (bytes) => ({ hex: toHex(bytes) }) : shown;
  }

  async refresh(): Promise<void> {}

  async checkComplete(): Promise<void> {}

  async lineOf({ key, value, commitTimestamp }: Change): Promise<string> {
    const userKey = key.subarray(TRANSACTION_PREFIX.length);
    return JSON.stringify({
      key: this.show(userKey),
      value: value === undefined ? null : this.show(value),
      timestamp: commitTimestamp.toString(),
    });
  }
}

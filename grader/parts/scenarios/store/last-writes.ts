import { printBytes, toHex } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';

/**
 * Records a client's last write of each key, so that a failure message can show the write that preceded a wrong answer.
 */
export class LastWrites {
  /** Keyed by column family and key. */
  private readonly writes = new Map<string, string>();

  put(key: Uint8Array, value: Uint8Array, cf: string): void {
    this.writes.set(slot(key, cf), `put ${place(key, cf)}=${printBytes(value)}`);
  }

  delete(key: Uint8Array, cf: string): void {
    this.writes.set(slot(key, cf), `delete ${place(key, cf)}`);
  }

  /** Describes a get: `get "a" after delete "a"`, or just `get "a"` if the key was never written. */
  describeGet(key: Uint8Array, cf: string): string {
    const write = this.writes.get(slot(key, cf));
    return `get ${place(key, cf)}${write === undefined ? '' : ` after ${write}`}`;
  }
}

function slot(key: Uint8Array, cf: string): string {
  return `${cf || 'default'}/${toHex(key)}`;
}

/** Formats a column family and key: `lock/"a"`. An empty column family means the default and is omitted. */
function place(key: Uint8Array, cf: string): string {
  return `${cf === '' || cf === 'default' ? '' : `${cf}/`}${printEnds(key)}`;
}

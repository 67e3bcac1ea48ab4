import type { KeyValue, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { decodeCommand } from '#kit/store/command';
import type { Entry } from '#kit/wire/raft';
import type { Request } from '#kit/wire/raft-command';

/**
 * A scan that is attached to a command. It reads up to `limit` key-value pairs from `startKey` on, directly after the
 * command is applied.
 */
export interface Reading {
  readonly startKey: Uint8Array;
  readonly limit: number;
}

/** The state machine of a store: keys with values, in memory. */
export class KeyValueMachine {
  private data = MemTree.empty();
  private lastIndex = 0;

  /** The index of the last entry that was applied. */
  get applied(): number {
    return this.lastIndex;
  }

  /**
   * Applies the commands of an entry in order.
   * @param readings the read attached to each command; empty if this store did not propose the entry
   * @returns the result of each read, taken directly after its command
   */
  apply(entry: Entry, readings: readonly Reading[]): readonly (readonly KeyValue[])[] {
    this.lastIndex = entry.index;
    return requestsOf(entry).map((request, i) => {
      this.data = this.data.apply(operationsOf(request));
      return this.read(readings[i]);
    });
  }

  private read({ startKey, limit }: Reading = { startKey: new Uint8Array(0), limit: 0 }): readonly KeyValue[] {
    const cursor = this.data.cursor('default', { start: startKey });
    return Array.from({ length: limit }, () => cursor.next()).filter((found) => found !== undefined);
  }
}

/** Decodes the commands in an entry. The no-op entry of a new leader has none. */
export function requestsOf({ data }: Entry): readonly Request[] {
  return data.length === 0 ? [] : decodeCommand(data).requests;
}

function operationsOf({ put, delete: remove }: Request): WriteOperation[] {
  if (put !== undefined) return [{ type: 'put', ...put }];
  return remove === undefined ? [] : [{ type: 'delete', ...remove }];
}

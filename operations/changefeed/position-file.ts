import { existsSync, readFileSync } from 'node:fs';

import { writeDurably } from '#server/system/files';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';

/** Remembers up to which timestamp a feed was printed: one line with the timestamp. */
export class PositionFile {
  constructor(private readonly path: string) {}

  /**
   * The saved position, or `undefined` if the file does not exist.
   * @throws UsageError if the file is not a position file
   */
  read(): bigint | undefined {
    if (!existsSync(this.path)) return undefined;
    const text = decodeText(readFileSync(this.path)).trim();
    if (/^\d{1,20}$/.test(text)) return BigInt(text);
    throw new UsageError(`${this.path} has no position of a change feed. Use another name, or delete the file.`);
  }

  /** Replaces the file atomically, so that a crash leaves either the old or the new position. */
  write(position: bigint): void {
    writeDurably(this.path, `${position}\n`);
  }
}

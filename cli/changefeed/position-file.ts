import { existsSync, readFileSync, writeFileSync } from 'node:fs';

import { replaceFile } from '#server/system/files';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';

/** Remembers up to which timestamp a feed was printed: one line with the timestamp. */
export class PositionFile {
  constructor(private readonly path: string) {}

  /** `undefined` if there is no file yet. @throws UsageError if it is another file */
  read(): bigint | undefined {
    if (!existsSync(this.path)) return undefined;
    const text = decodeText(readFileSync(this.path)).trim();
    if (/^\d{1,20}$/.test(text)) return BigInt(text);
    throw new UsageError(`${this.path} has no position of a change feed. Use another name, or delete the file.`);
  }

  /** Replaces the file at once, so that a crash leaves the old one or the new one. */
  write(position: bigint): void {
    writeFileSync(`${this.path}.new`, `${position}\n`);
    replaceFile(`${this.path}.new`, this.path);
  }
}

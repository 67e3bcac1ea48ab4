import { closeSync, constants, fsync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { crc32c } from './crc32c';

/**
 * The name of the file, next to LevelDB's own files, that records the sequence number of the last synced write. It
 * reveals a truncated LevelDB log, which would otherwise look like a log whose last write was interrupted.
 *
 * The file itself is synced only at the start, so that it costs nothing. It survives the death of the process. After a
 * power failure it can have an older number, never a later one.
 */
const NAME = 'SYNCED';
const DIGITS = 16;

/** The recorded number; `undefined` if there is none, or if the file is damaged. */
export function readSynced(directory: string): number | undefined {
  try {
    const [number = '', checksum] = readFileSync(join(directory, NAME), 'latin1').split(/\s/);
    return checksum === checksumOf(number) ? Number(number) : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Writes the sequence number of the last synced write, overwriting the previous one. */
export class SyncedFile {
  private readonly descriptor: number;

  constructor(directory: string) {
    // Open the file without truncating it: an old number is better than none.
    this.descriptor = openSync(join(directory, NAME), constants.O_RDWR | constants.O_CREAT);
  }

  record(last: number): void {
    const number = String(last).padStart(DIGITS, '0');
    writeSync(this.descriptor, `${number} ${checksumOf(number)}\n`, 0);
  }

  sync(): Promise<void> {
    return promisify(fsync)(this.descriptor);
  }

  close(): void {
    closeSync(this.descriptor);
  }
}

function checksumOf(number: string): string {
  return crc32c(Buffer.from(number)).toString(16).padStart(8, '0');
}

import { closeSync, constants, fsync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { crc32c } from '#kit/codec/crc32c';

/**
 * The name of the file, next to LevelDB's own files, that records the sequence number of the last synced write. It
 * reveals a truncated LevelDB log, which would otherwise look like a log whose last write was interrupted.
 *
 * The file itself is synced only at the start, so that it costs nothing. It survives the death of the process. After a
 * power failure it can have an older number, never a later one.
 *
 * A second line has the number of the log that received this write. Earlier releases neither read nor write that line.
 * Its checksum also covers the sequence number, so the line becomes invalid when they record a later write.
 */
const NAME = 'SYNCED';
const DIGITS = 16;

/** The recorded number; `undefined` if there is none, or if the file is damaged. */
export function readSynced(directory: string): number | undefined {
  const [number = '', checksum] = readFields(directory);
  return checksum === checksumOf(number) ? Number(number) : undefined;
}

/** The number of the log that received the last synced write; 0 if it is unknown. */
export function readSyncedLog(directory: string): number {
  const [number = '', , log = '', checksum] = readFields(directory);
  return checksum === checksumOf(number + log) ? Number(log) : 0;
}

function readFields(directory: string): string[] {
  try {
    return readFileSync(join(directory, NAME), 'latin1').split(/\s/);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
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

  /** @param logNumber the log that has the write; 0 if it is in a table */
  record(last: number, logNumber = 0): void {
    const number = String(last).padStart(DIGITS, '0');
    const log = String(logNumber).padStart(DIGITS, '0');
    writeSync(this.descriptor, `${number} ${checksumOf(number)}\n${log} ${checksumOf(number + log)}\n`, 0);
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

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { syncFolder } from '#server/system/files';

import { Damage } from './file-reader';

/**
 * The file that describes the damage which a running engine has found. Without it, the next start could succeed:
 * a compaction gives damaged bytes a valid block checksum, and a start does not verify the checksums of the values.
 */
const NAME = 'DAMAGED';

export function recordDamage(directory: string, { message }: Damage): void {
  try {
    // Write it in place: a full disk may still create the empty file, which is enough.
    writeFileSync(join(directory, NAME), `${message}\n`, { flush: true });
    syncFolder(directory);
  } catch {
    // The disk may refuse all writes. Then the next check of the table, or the next read of the value, fails again.
  }
}

/** @throws Damage if an engine has recorded some */
export function checkRecordedDamage(directory: string): void {
  const file = join(directory, NAME);
  if (!existsSync(file)) return;
  const message = readFileSync(file, 'utf8').trim();
  throw new Damage(`the file ${NAME} says that damage was found earlier: ${message}`);
}

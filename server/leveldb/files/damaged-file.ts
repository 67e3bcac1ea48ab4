import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Damage } from './file-reader';

/**
 * The file that describes the damage which a running engine has found. Without it, the next start could succeed:
 * LevelDB may still compact the damaged table, and delete it while the database closes.
 */
const NAME = 'DAMAGED';

export function recordDamage(directory: string, { message }: Damage): void {
  try {
    writeFileSync(join(directory, NAME), `${message}\n`);
  } catch {
    // The disk may refuse all writes. Then the next start depends on the table itself.
  }
}

/** @throws Damage if an engine has recorded some */
export function checkRecordedDamage(directory: string): void {
  const file = join(directory, NAME);
  if (!existsSync(file)) return;
  const message = readFileSync(file, 'utf8').trim();
  throw new Damage(`the file ${NAME} says that damage was found earlier: ${message}`);
}

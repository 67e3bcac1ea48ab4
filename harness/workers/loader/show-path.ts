import { relative } from 'node:path';

import { isBelow, withSlashes } from '#server/system/paths';

/** A path for messages, with `/` on every system: relative if it is in the current folder, otherwise absolute. */
export function showPath(file: string): string {
  return withSlashes(isBelow(process.cwd(), file) ? relative(process.cwd(), file) : file);
}

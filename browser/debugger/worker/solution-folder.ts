import { dirname } from 'node:path';

import type { DebuggedRun } from '#cli/debug/messages';

/** The folder of the whole solution. In a page, it has the folders of all parts, also of the assumed ones. */
export function solutionFolder(folders: DebuggedRun['folders']): string {
  return dirname(Object.values(folders)[0]!);
}

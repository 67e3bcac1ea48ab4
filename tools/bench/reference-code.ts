import { join } from 'node:path';

import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { PROJECT_ROOT } from '#grader/root';
import { referenceFolder } from '#grader/run/plan/solution';
import { PART_FOLDERS } from '#kit/parts';

/** The code of the reference, for a run in this process. */
export function referenceCode(): ModuleLoader {
  const reference = referenceFolder('bench', 'Its measurements need it.');
  const parts = new Map(PART_FOLDERS.map((part) => [part, join(reference, part)]));
  return new ModuleLoader({ root: PROJECT_ROOT, parts, requireShared: require });
}

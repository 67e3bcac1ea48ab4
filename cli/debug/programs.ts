import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { type DebuggerPrograms, fromCheckout } from '#cli/checkout';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';

/** The names of the debugger's prebuilt scripts in the npm package. */
export const BUILT = { page: 'debugger-page.js', worker: 'debugger-worker.js' } as const;

/** Loads the scripts of the debugger. They are prebuilt in the npm package, and built on demand in a checkout. */
export async function loadPrograms(): Promise<DebuggerPrograms> {
  return IS_INSTALLED ? { page: built(BUILT.page), worker: built(BUILT.worker) } : fromCheckout('debuggerPrograms')();
}

function built(name: string): string {
  return readFileSync(join(PROJECT_ROOT, 'dist', name), 'utf8');
}

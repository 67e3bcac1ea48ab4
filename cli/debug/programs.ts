import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { type DebuggerPrograms, fromCheckout } from '#cli/checkout';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

/** The files of the npm package that have the programs. */
export const BUILT = { page: 'debugger-page.js', worker: 'debugger-worker.js' } as const;

/** The scripts of the debugger. The npm package has them built, and a checkout builds them. */
export async function loadPrograms(): Promise<DebuggerPrograms> {
  return IS_INSTALLED ? { page: built(BUILT.page), worker: built(BUILT.worker) } : fromCheckout('debuggerPrograms')();
}

function built(name: string): string {
  return decodeText(readFileSync(join(PROJECT_ROOT, 'dist', name)));
}

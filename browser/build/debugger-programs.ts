import type { DebuggerPrograms } from '#cli/checkout';

import { bundle } from './bundle';
import { cachedPrograms } from './cached-programs';

/** The scripts of the debugger. */
export function debuggerPrograms(): Promise<DebuggerPrograms> {
  return cachedPrograms('debugger', async () => {
    const [page, worker] = await Promise.all([
      bundle('browser/debugger/page/main.ts'),
      bundle('browser/debugger/worker/worker.ts'),
    ]);
    return { page, worker };
  });
}

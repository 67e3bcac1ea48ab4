import type { DebuggerPrograms } from '#cli/checkout';

import { bundleAll } from './bundle';

export const DEBUGGER_ENTRY_POINTS = ['browser/debugger/page/main.ts', 'browser/debugger/worker/worker.ts'];

/** The scripts of the debugger. */
export async function debuggerPrograms(): Promise<DebuggerPrograms> {
  const [page, worker] = await bundleAll(DEBUGGER_ENTRY_POINTS);
  return { page: page!, worker: worker! };
}

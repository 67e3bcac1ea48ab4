import type { DebuggerPrograms } from '#cli/checkout';

import { bundleAll } from './bundle';

const ENTRY_POINTS = ['browser/debugger/page/main.ts', 'browser/playground/program/program.ts'];

/** The scripts of the debugger. That of its worker is also the grader of the playground. */
export async function debuggerPrograms(): Promise<DebuggerPrograms> {
  const [page, worker] = await bundleAll(ENTRY_POINTS);
  return { page: page!, worker: worker! };
}

import type { DebuggedRun } from '#cli/debug/messages';
import { standalonePage } from '#harness/report/html/standalone-page';
import { jsonForScript } from '#harness/report/story/html/escape';

import { OWN_LAB, STORES, TOOLS, body } from './body';
import { START_ID, WORKER_ID } from './ids';
import { STYLE } from './style';

export interface DebuggerParts {
  /** The run to debug. If `undefined`, the page that opened this page sends the run. */
  readonly run: DebuggedRun | undefined;
  /** `browser/debugger/page/main.ts`, bundled. */
  readonly page: string;
  /** `browser/playground/program/program.ts`, bundled. */
  readonly worker: string;
}

/** The debugger as one self-contained file that opens from disk and sends no requests. */
export function renderDebugger({ run, page, worker }: DebuggerParts): string {
  const start = jsonForScript(run ?? null);
  return standalonePage({
    title: run === undefined ? 'Debugger' : `Debugger: ${run.testId}`,
    style: STYLE,
    tools: TOOLS,
    body: `${body(run?.actor === 'node' ? OWN_LAB : STORES)}
<script type="application/json" id="${START_ID}">${start}</script>
<script type="application/json" id="${WORKER_ID}">${jsonForScript(worker)}</script>`,
    foreign: start,
    script: page,
    compilesCode: true,
  });
}

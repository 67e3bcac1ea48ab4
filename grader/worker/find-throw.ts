import { resolve } from 'node:path';

import { diagnose } from '#harness/simulation/failure-from';
import { throwingFrame } from '#harness/verdict/cause';
import { compileModule, moduleCode, wrapModule } from '#harness/workers/loader/compile';

import { offsetInCode } from './call-in-source';
import { runTask } from './run-task';
import type { SeedsResult, ThrowResult, ThrowTask } from './task';
import { PROBE, ThrowProbe, withThrowProbe } from './throw-probe';

/**
 * Finds the throw that made a run fail. The first run finds the statement, and the second one counts its errors,
 * because the solution or the test may have caught earlier ones. It runs in a worker.
 */
export async function findThrow(task: ThrowTask, beats: Record<number, number>): Promise<ThrowResult> {
  const control = { beats, abandoned: () => false, report: () => undefined };
  const run = (compile: typeof compileModule, keepsOutput: boolean | undefined) =>
    runTask({ ...task, kind: 'seeds', keepsOutput }, control, { compile, onlyPath: task.onlyPath });
  // Only a run that keeps its events knows which line made a call that failed later.
  const { failure } = (await run(compileModule, true)) as SeedsResult;
  const frame = failure && throwingFrame(failure);
  const offset = frame && offsetInCode(frame);
  if (offset === undefined) return { kind: 'throw', found: undefined };

  const file = resolve(frame!.file);
  const probe = new ThrowProbe();
  // This run has the options of the debugger's run, because describing an event can call the solution.
  await run(compilerWithProbe(file, offset, probe), task.keepsOutput);
  if (probe.starts === 0) return { kind: 'throw', found: undefined };
  if (probe.errors.length === 0) return { kind: 'throw', found: { file, offset, at: 'start', number: probe.starts } };
  // The run can continue for a moment after its error, so the last error need not be the one of the failure.
  const wanted = failure!.cause?.error;
  const index = probe.errors.findLastIndex((error) => diagnose(error).cause?.error === wanted);
  return { kind: 'throw', found: { file, offset, at: 'error', number: index < 0 ? probe.errors.length : index + 1 } };
}

function compilerWithProbe(file: string, offset: number, probe: ThrowProbe): typeof compileModule {
  return (options) => {
    if (options.file !== file) return compileModule(options);
    const module = moduleCode(options);
    return wrapModule({ ...module, code: withThrowProbe(module.code, offset), variables: { [PROBE]: probe } });
  };
}

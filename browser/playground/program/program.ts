/**
 * The grader of the playground, and the program of its workers and of the debugger's worker. They share nearly all of
 * their code, so they are one script.
 */
import { WORKER_ID } from '#cli/debug/html/ids';
import { precompiledFiles } from '#cli/debug/precompiled';
import { describeDeath } from '#grader/run/explain/describe-death';
import type { GradePool } from '#grader/run/make-pool';
import type { GradeTask, TaskResult } from '#grader/worker/task';
import { SPIN_CPU_SECONDS, type StackFrame } from '#harness/workers/pool/protocol';
import { WorkerPool } from '#harness/workers/pool/worker-pool';

import { startDebuggerWorker } from '#browser/debugger/worker/worker';
import { writeFiles } from '#browser/host/file-system';
import { startWorker } from '#browser/worker/start-worker';

import { gradePart } from './grade';
import type { Files, GradeEvents, GradeRequest, PlaygroundGrader, RunningGrade } from './interface';
import { WorkerSupply } from './worker-supply';

declare global {
  /**
   * Creates the grader of the playground.
   * @param program the source text of this script, from which the workers are started
   * @param given the code that TypeKV provides to solutions, by path in the repository
   * @param pages the files in `docs/` that describe the parts
   */
  var makePlaygroundGrader: (program: string, given: Files, pages: Files) => PlaygroundGrader;
}

/** The root of the workers' virtual file system. */
const HOME = '/typekv';

function below(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
}

/**
 * The source location of an endless loop: the first location in the student's code that the failure message would name.
 * `undefined` if the stack has no frame in the student's code.
 */
function placeOfLoop(stack: readonly StackFrame[]): string | undefined {
  const isSolution = (file: string): boolean => file.startsWith(`${HOME}/labs/`);
  const spin = describeDeath({ kind: 'spinning', stack }, { isSolution, spinCpuSeconds: SPIN_CPU_SECONDS });
  const [frame] = spin.stack ?? [];
  return spin.cause?.name ?? (frame && `${frame.file}:${frame.line}`);
}

class Grader implements PlaygroundGrader {
  private readonly workers: WorkerSupply;

  constructor(program: string, given: Files, pages: Files) {
    writeFiles(below(`${HOME}/docs`, pages));
    this.workers = new WorkerSupply(program, below(HOME, given), navigator.hardwareConcurrency);
  }

  grade(request: GradeRequest, events: GradeEvents): RunningGrade {
    const files = {
      ...below(`${HOME}/labs`, request.solution),
      ...precompiledFiles(`${HOME}/labs`, request.precompiled),
      ...below(`${HOME}/reference`, request.reference),
    };
    writeFiles(files);
    const onLoop = (stack: readonly StackFrame[]): void => {
      const place = placeOfLoop(stack);
      if (place !== undefined) events.looping(place);
    };
    const pool: GradePool = new WorkerPool<GradeTask, number, TaskResult>(
      () => this.workers.take(files, onLoop),
      navigator.hardwareConcurrency,
    );
    let stop!: () => void;
    const stopped = new Promise<undefined>((resolve) => (stop = () => resolve(undefined)));
    const outcome = Promise.race([gradePart(pool, request, events), stopped]).finally(() => {
      pool.close();
      this.workers.prepareGrade();
    });
    return { outcome, stop };
  }
}

if (typeof document !== 'undefined')
  globalThis.makePlaygroundGrader = (program, given, pages) => new Grader(program, given, pages);
else if (self.name === WORKER_ID) startDebuggerWorker();
else startWorker();

import { sep } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { newLoader, onStart } from '#grader/worker/run-task';
import type { PartFolders, SourceEdit } from '#grader/worker/task';
import type { CodeSource } from '#harness/simulation/code-source';
import type { RunVariation } from '#harness/scenario/context';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { type CompileOptions, type CompiledModule, compileModule, wrapModule } from '#harness/workers/loader/compile';
import { toJavaScript } from '#harness/workers/loader/javascript';
import { freezeShared } from '#harness/workers/lockdown';

import { PROBES, type Probe, instrument } from './instrument';
import { type Hits, Recording, type Switch, probeCalls } from './recording';

export interface RunInput {
  readonly test: SimulatedTest;
  readonly seed: number;
  readonly variation?: RunVariation | undefined;
  readonly keepEvents?: boolean | undefined;
}

export interface ProbedRun {
  readonly input: RunInput;
  /** `cut`: the run reached its cost limit without a failure. */
  readonly outcome: 'passed' | 'failed' | 'cut';
  /** `undefined` if the run was cut. */
  readonly result:
    | Pick<RunResult, 'failure' | 'trace' | 'traceHash' | 'part' | 'faults' | 'operations' | 'sharedObject'>
    | undefined;
  readonly hits: ReadonlyMap<number, Hits>;
  /** The number of checks that passed. */
  readonly checks: number;
  readonly cost: number;
}

/** Runs tests on a solution that has probes in the folder of one part, and in its helpers. */
export class ProbedSolution {
  readonly probes: Probe[] = [];
  /** The cost of all runs so far. */
  cost = 0;
  private recording = new Recording(0);
  private readonly calls = freezeShared(probeCalls((probe) => this.recording.hit(probe)));
  private readonly code: CodeSource;

  /** @param probed the folder of the part, such as `lab2a` */
  constructor(
    private readonly folders: PartFolders,
    course: Course,
    private readonly probed: string,
    private readonly beats: Record<number, number>,
    edit?: SourceEdit,
  ) {
    const loader = newLoader(folders, course, (options) => this.compile(options), edit);
    this.code = {
      hasPart: (folder) => loader.hasPart(folder),
      instance: (watcher) => {
        this.recording.addInstance();
        return loader.instance(watcher);
      },
    };
  }

  async run(input: RunInput, costMax: number, switched?: Switch): Promise<ProbedRun> {
    const { test, seed, variation, keepEvents = false } = input;
    const { code, beats } = this;
    const recording = (this.recording = new Recording(costMax, switched));
    const afterEvent = (): boolean => recording.isOverLimit();
    // Tell the watchdog that the worker is alive, because a run may have no events.
    beats[0]!++;
    // A switched solution can also throw while its failure is described.
    const ended = await runScenario(test, {
      seed,
      variation,
      code,
      keepEvents,
      onStart,
      beats,
      afterEvent,
    }).catch(() => undefined);
    const { hits, checks, cost, isCut } = recording;
    this.cost += cost;
    const result = isCut ? undefined : ended;
    const outcome = isCut ? 'cut' : ended !== undefined && ended.failure === undefined ? 'passed' : 'failed';
    return { input, outcome, result, hits, checks, cost };
  }

  private compile(options: CompileOptions): CompiledModule {
    // This also refuses the globals that a solution may not use.
    const plain = compileModule(options);
    const { file, source, restricted, isAssumed } = options;
    if (!restricted) return plain;
    const [folder = this.probed] = Object.entries(this.folders).find(([, path]) => file.startsWith(path + sep)) ?? [];
    if (folder !== this.probed) return plain;
    const code = instrument(toJavaScript(file, source), plain.lines, this.probes);
    const { run } = wrapModule({
      file,
      isAssumed,
      code,
      parameters: plain.parameters,
      variables: { [PROBES]: this.calls },
    });
    return { ...plain, run };
  }
}

/** Runs the tests of one part, with and without a mutation. All limits count steps, so no result depends on time. */
import type { Course } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { GradePool } from '#grader/run/make-pool';
import type { ExplainResult, ExplainTask, PartFolders, SourceEdit, TrialResult, TrialTask } from '#grader/worker/task';
import { STEP_COST } from '#harness/simulation/milestones';
import type { SubmitOptions } from '#harness/workers/pool/worker-pool';
import type { Part } from '#kit/parts';

import { type Mutation, applyChange } from './mutations';

export interface Run extends Pick<TrialTask, 'variation' | 'hasDetails' | 'hashesEffects'> {
  readonly test: SimulatedTest;
  readonly seed: number;
}

/** A run that the unchanged code passes. */
export interface PassedRun extends Run {
  readonly cost: number;
  /** See `TrialResult.lines`. */
  readonly lines: ReadonlySet<string>;
}

/** The cost of a run that ends its worker. See `costSince` for the unit. */
const DEATH_COST = 3_000_000;
/** The cost of compiling a changed file. */
const COMPILE_COST = 60_000;

export class Trials {
  /** The cost of all runs so far. */
  cost = 0;
  private compiled: Mutation | undefined;

  constructor(
    private readonly pool: GradePool,
    readonly folders: PartFolders,
    readonly part: Part,
    private readonly course: Course,
  ) {}

  async run(run: Run, costMax: number, mutation?: Mutation): Promise<TrialResult> {
    const { test, seed, variation, hasDetails, hashesEffects } = run;
    const probed = this.part.folder;
    const task = { ...this.taskFor(test, mutation), seed, variation, hasDetails, hashesEffects, probed, costMax };
    const end = await this.pool.submit({ kind: 'trial', ...task }, limitsFor(mutation)).end;
    const result: TrialResult =
      end?.kind === 'done' && end.result.kind === 'trial'
        ? end.result
        : { kind: 'trial', outcome: 'crash', cost: DEATH_COST, lines: [] };
    this.cost += result.cost;
    return result;
  }

  /** Runs without probes, as a grade does. Returns `undefined` if the worker has ended. */
  async explain(
    { test, seed, cost }: PassedRun,
    options: Pick<ExplainTask, 'variation' | 'compares' | 'checksPassing' | 'maxEvents'>,
    mutation?: Mutation,
  ): Promise<ExplainResult | undefined> {
    // A mutation is a single mistake, and a question is about its first effect.
    const task = { ...this.taskFor(test, mutation), seed, marksFirstClause: true, ...options };
    const end = await this.pool.submit({ kind: 'explain', ...task }, limitsFor(mutation)).end;
    const result = end?.kind === 'done' && end.result.kind === 'explain' ? end.result : undefined;
    this.cost += result === undefined ? DEATH_COST : cost + Math.min(10 * cost, options.maxEvents * STEP_COST);
    return result;
  }

  private taskFor({ id }: SimulatedTest, mutation?: Mutation): Omit<ExplainTask, 'kind' | 'seed' | 'maxEvents'> {
    return { testId: id, extraTests: this.course.files, folders: this.folders, edit: this.editFor(mutation) };
  }

  private editFor(mutation: Mutation | undefined): SourceEdit | undefined {
    if (mutation === undefined) return undefined;
    if (mutation !== this.compiled) this.cost += COMPILE_COST;
    this.compiled = mutation;
    return { file: mutation.source.path, source: applyChange(mutation.source.text, mutation.change) };
  }
}

/** The probes end a mutation's endless loop in the part itself. This shorter limit ends one in other code. */
function limitsFor(mutation: Mutation | undefined): SubmitOptions<number> {
  return mutation === undefined ? {} : { spinCpuSeconds: () => 3 };
}

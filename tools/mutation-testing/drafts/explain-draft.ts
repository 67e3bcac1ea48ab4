/**
 * Grades a draft with the scripted tests of its part, and judges the mark of each failure. A mutant is a **cause** of a
 * failure if its removal changes what the test finds, or if it alone gives that finding.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { Files } from '#grader/mutants/files';
import type { Mutant } from '#grader/mutants/mutants';
import { LISTED_MAX, brokenFunctions, clausesByTest } from '#grader/output/other-failures';
import { testResult } from '#grader/run/collect';
import { checkCalls } from '#grader/run/explain/check-calls';
import { inOrderOfWork } from '#grader/run/explain/order-of-work';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import { type Selection, select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { ExplainTask, PartFolders } from '#grader/worker/task';
import { failureView } from '#harness/report/failure-view';
import type { Place } from '#harness/report/story/clue';
import type { Failure } from '#harness/verdict/verdict';
import { assert } from '#kit/assert';

import {
  type ExplainOptions,
  changedFunctions,
  reachesAny,
  reportOf,
  writeSolution,
} from '../explanations/explain-mutant';
import { type Draft, combine } from './draw-drafts';

export interface DraftResult extends Omit<Draft, 'mutants'> {
  /** `isNamed`: the grade marks or lists a function that the mutant changes. */
  readonly mutants: readonly { readonly id: string; readonly isNamed: boolean }[];
  /** The one that the grade shows comes first. */
  readonly failures: readonly JudgedFailure[];
  /** The functions that the grade lists below that failure. */
  readonly listed: readonly { readonly function: string; readonly hasMutant: boolean }[];
}

export interface JudgedFailure {
  readonly test: string;
  /** The function of the marked clause, or else of the marked line. */
  readonly function: string | null;
  readonly mark: Judgement;
  /** For comparison: the judgement if the first broken clause were marked. */
  readonly firstClause: Judgement;
}

/** What the marked function has, with its private helpers. */
export type Judgement = 'cause' | 'other mutant' | 'no mutant' | 'no mark';

export function explainDraft(draft: Draft, options: ExplainOptions): Promise<DraftResult> {
  return new DraftGrade(draft, options).run();
}

/** The tests that grade a draft of this part. */
export function scriptedTests(part: string): Selection['tests'] {
  const { tests } = select({ parts: [part] }, EDITION);
  return tests.filter(({ test }) => test.kind === 'simulated' && test.method === 'scripted');
}

class DraftGrade {
  private readonly files: Files;
  private readonly functions: ReadonlyMap<Mutant, readonly string[]>;
  private readonly solutions = new Map<string, PartFolders>();

  constructor(
    private readonly draft: Draft,
    private readonly options: ExplainOptions,
  ) {
    this.files = this.filesWith(draft.mutants);
    this.functions = new Map(
      draft.mutants.map((each) => [each, changedFunctions(options.files, this.filesWith([each]))]),
    );
  }

  async run(): Promise<DraftResult> {
    const { id, part, mutants } = this.draft;
    const scripted = scriptedTests(part);
    const runs = await runTests(this.options.pool, this.foldersWith(mutants), scripted, { course: EDITION });
    const failed = inOrderOfWork(
      runs.filter((run) => run.verdict() !== 'pass'),
      ({ test, smallestFailure }) => ({ testId: test.id, ...smallestFailure!.failure }),
      EDITION,
    );
    const failures = await Promise.all(failed.map((run) => this.judgeFailure(run)));

    const code = {
      course: EDITION,
      solution: { name: 'labs', folder: this.options.folder },
      assumed: new Set<string>(),
    };
    const results = failed.map((run) => testResult(run, { code, reportOf: () => null }));
    const listed = brokenFunctions(results, clausesByTest(failed))
      .slice(0, LISTED_MAX)
      .map(({ place }) => place);
    const named = listed.concat((failed[0] && this.markOf(failed[0])) ?? []).flatMap((place) => this.mutantsAt(place));
    return {
      id,
      part,
      mutants: mutants.map((mutant) => ({ id: mutant.id, isNamed: named.includes(mutant) })),
      failures,
      listed: listed.map((place) => ({ function: place.function, hasMutant: this.mutantsAt(place).length > 0 })),
    };
  }

  private async judgeFailure(run: TestRun): Promise<JudgedFailure> {
    const place = this.markOf(run);
    const mark = await this.judge(place, run);
    const first = await this.firstClauseOf(run);
    const firstClause = first === undefined || first.function === place?.function ? mark : await this.judge(first, run);
    return { test: run.test.id, function: place?.function ?? null, mark, firstClause };
  }

  private markOf(run: TestRun): Place | undefined {
    const [clause] = run.checkedCalls?.clues ?? [];
    if (clause !== undefined) return clause.place;
    const report = reportOf(run, this.options.folder);
    return report && failureView(report).line?.place;
  }

  private async firstClauseOf(run: TestRun): Promise<Place | undefined> {
    if (run.explanation?.isShrunk !== true) return run.checkedCalls?.seen?.broken.find(({ isEcho }) => !isEcho)?.place;
    const task = { testId: run.test.id, folders: this.foldersWith(this.draft.mutants), ...shownRun(run) };
    const checked = await checkCalls(this.options.pool, { ...task, marksFirstClause: true });
    assert(checked !== undefined, 'a shrunk run could not be repeated');
    return checked.clues[0]?.place;
  }

  private async judge(place: Place | undefined, run: TestRun): Promise<Judgement> {
    if (place === undefined) return 'no mark';
    const suspects = this.mutantsAt(place);
    if (suspects.length === 0) return 'no mutant';
    const { mutants } = this.draft;
    const finding = await this.findingWith(mutants, run);
    for (const suspect of suspects) {
      const others = mutants.filter((each) => each !== suspect);
      if ((await this.findingWith(others, run)) !== finding) return 'cause';
      if ((await this.findingWith([suspect], run)) === finding) return 'cause';
    }
    return 'other mutant';
  }

  /** What the test finds in the run that the failure shows, with only these mutants. */
  private async findingWith(mutants: readonly Mutant[], failed: TestRun): Promise<string | undefined> {
    const { seed, variation } = shownRun(failed);
    const plan = { test: failed.test, firstSeed: seed, seeds: 1, variation };
    const [run] = await runTests(this.options.pool, this.foldersWith(mutants), [plan], {
      course: EDITION,
      confirm: false,
    });
    return run!.smallestFailure && describeFinding(run!.smallestFailure.failure);
  }

  private mutantsAt(place: Place): Mutant[] {
    return this.draft.mutants.filter((mutant) => reachesAny(place, this.functions.get(mutant)!, this.files));
  }

  private foldersWith(mutants: readonly Mutant[]): PartFolders {
    const { draft, options, solutions } = this;
    const key = mutants.map((mutant) => draft.mutants.indexOf(mutant)).join('');
    if (!solutions.has(key)) {
      const folders = writeSolution(join(options.folder, 'drafts', draft.id, key), this.filesWith(mutants), options);
      solutions.set(key, foldersUpTo(draft.part, folders, EDITION));
    }
    return solutions.get(key)!;
  }

  private filesWith(mutants: readonly Mutant[]): Files {
    const files = combine(mutants, this.options.files);
    assert(typeof files !== 'string', 'the mutants of a draft are in conflict');
    return files;
  }
}

function shownRun({ explanation, smallestFailure }: TestRun): Pick<ExplainTask, 'seed' | 'variation'> {
  if (explanation?.isShrunk === true) return { seed: explanation.seed, variation: explanation.variation };
  return { seed: smallestFailure!.seed };
}

/** Places do not count, because each set of mutants has its own folder and its own line numbers. */
function describeFinding({ property, message }: Failure): string {
  return `${property}: ${message.replaceAll(/\S+\.ts(?::\d+)*/g, '')}`;
}

import type { Course } from '#grader/catalogue/course';
import { withoutGates } from '#grader/run/gates';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import type { Solution } from '#grader/run/plan/solution';
import type { PartFolders } from '#grader/worker/task';
import type { Part } from '#kit/parts';

import { SolutionCache } from './solution-cache';
import { InputFiles, type PartHashes, type TestInputs } from './test-inputs';

/** A result and the key of its inputs. */
interface Remembered {
  readonly key: string;
  /** Absent for a type check, because only successful type checks are remembered. */
  readonly result?: TestResult;
}

/** The pseudo test id under which the type check is remembered. */
const TYPE_CHECK = 'type check';

/**
 * How many recent passes and failures are kept per test, so that undoing an edit needs no new run even after many other
 * edits. Only `typekv next` uses the failures.
 */
const PASSES_PER_TEST = 20;
const FAILURES_PER_TEST = 2;

/** Longer failure messages are truncated. Only `typekv next` shows them. */
const MAX_MESSAGE = 2_000;

/**
 * A cache of test results for one solution folder, in `.cache/results/`. A result is valid as long as the inputs of its
 * test are unchanged. Create this object before any worker gets a task.
 */
export class RememberedResults {
  private readonly cache: SolutionCache<readonly Remembered[]>;
  private readonly results: Readonly<Record<string, readonly Remembered[]>>;
  private readonly files: InputFiles;

  /** @param root the folder of TypeKV; default: this one */
  constructor(
    solution: Solution,
    private readonly folders: PartFolders,
    private readonly course: Course,
    private readonly root?: string,
  ) {
    this.cache = new SolutionCache('results', solution);
    this.results = this.cache.read();
    this.files = new InputFiles(folders, course, root);
  }

  /** The files of the parts as they were before the tests started. */
  get partHashes(): PartHashes {
    return this.files.partHashes;
  }

  /** The result of a test with these inputs; `undefined` if the test must run. */
  of(plan: PlannedTest): TestResult | undefined {
    return this.find(plan.test.id, this.files.of(plan))?.result;
  }

  /** Returns a cached result only if it is a pass. A grade runs failed tests again, to produce their reports. */
  passed(plan: PlannedTest): TestResult | undefined {
    const result = this.of(plan);
    return result?.verdict === 'pass' ? { ...result, cpuSeconds: 0 } : undefined;
  }

  /** Whether a type check of these parts found no error, and no file has changed since. */
  hasNoTypeErrors(graded: readonly Part[]): boolean {
    return this.find(TYPE_CHECK, this.files.ofTypeCheck(graded)) !== undefined;
  }

  private find(id: string, inputs: TestInputs | undefined): Remembered | undefined {
    return inputs === undefined || isContinuousIntegration()
      ? undefined
      : this.results[id]?.find(({ key }) => key === inputs.key);
  }

  /**
   * Saves the results of tests that have run. A result is skipped if one of its input files was written meanwhile,
   * because it is unknown which version ran.
   *
   * @param correct the parts in which a type check found no errors
   */
  save(plans: readonly PlannedTest[], results: readonly TestResult[], correct: readonly Part[] = []): void {
    const filesNow = new InputFiles(this.folders, this.course, this.root);
    const saved = this.cache.read();
    const add = (id: string, inputs: (files: InputFiles) => TestInputs | undefined, result?: TestResult): void => {
      const [before, now] = [inputs(this.files), inputs(filesNow)];
      if (before === undefined || before.key !== now?.key || before.stamp !== now.stamp) return;
      const others = (saved[id] ?? []).filter(({ key }) => key !== before.key);
      saved[id] = newest([{ key: before.key, ...(result && { result: shortened(withoutGates(result)) }) }, ...others]);
    };
    for (const plan of plans) {
      const result = results.find(({ id }) => id === plan.test.id);
      if (result !== undefined && dependsOnInputs(result)) add(result.id, (files) => files.of(plan), result);
    }
    if (correct.length > 0) add(TYPE_CHECK, (files) => files.ofTypeCheck(correct));
    this.cache.write(saved);
  }
}

function newest(results: readonly Remembered[]): readonly Remembered[] {
  const isFailure = ({ result }: Remembered): boolean => result !== undefined && result.verdict !== 'pass';
  const failures = results.filter(isFailure).slice(0, FAILURES_PER_TEST);
  const passes = results.filter((each) => !isFailure(each)).slice(0, PASSES_PER_TEST);
  return [...passes, ...failures];
}

/**
 * Whether this process runs in CI. Cached results are not used there, because readers of CI results expect that the
 * tests ran.
 */
export function isContinuousIntegration(): boolean {
  return (process.env['CI'] ?? '') !== '';
}

/**
 * Whether a result depends only on the test's inputs, and so can be cached. An exhausted CPU budget also depends on
 * other tests, and a test without a verdict says nothing about the code.
 */
function dependsOnInputs({ verdict, failure }: TestResult): boolean {
  return verdict !== 'unknown' && failure?.rule !== 'cpu time';
}

function shortened(result: TestResult): TestResult {
  const { failure } = result;
  return failure === undefined
    ? result
    : { ...result, failure: { ...failure, message: failure.message.slice(0, MAX_MESSAGE) } };
}

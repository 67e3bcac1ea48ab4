/**
 * What an instructor's own tests import under the names of earlier releases. Only the loader of these tests uses this
 * file. It supplies every value that the graded tests of versions 0.2.0 and 0.3.0 imported. New tests should use
 * `typekv/lab`. The table below has the current names. `steps` of `Draws` replaces `RandomSteps`, and
 * `loadHandler` replaces `moduleOf`.
 *
 * Other internals of version 0.2.0 have no adapter:
 *
 * - For `lineOfSolution`, use `runningLine` of the same module.
 * - The functions of reports, such as `renderAnomaly` and `printLastEvents`, need no replacement, because the grader
 *   writes the report of a failed test.
 * - For other exports of `#cluster`, `#sql` and `#server`, use what the graded tests import.
 * - The methods of a store's optimizations, such as hibernation, are in `optimizations` of the assembled store.
 * - For the third argument of the callback of `makeRequests`, call `describeRequest(name, request, String)`.
 */

type Exports = Readonly<Record<string, unknown>>;

/** Loads a module by its current name. */
type Load = (name: string) => Exports;

/** Returns the exports of a module. `name` is its released name. */
type Adapter = (load: Load, name: string) => Exports;

function moved(current: string): Adapter {
  return (load) => load(current);
}

/** @param module the module that has the export today. Default: the same one */
function renamed(released: string, current: string, module?: string): Adapter {
  return (load, name) => ({ ...load(name), [released]: load(module ?? name)[current] });
}

/** The modules that have moved or have lost an export, by their released names. */
export const CHANGED_MODULES: ReadonlyMap<string, Adapter> = new Map<string, Adapter>([
  ['#cluster/store/snapshots/log-sizes', moved('#cluster/production/logs/log-sizes')],
  ['#grader/scenarios/mvcc/transaction-requests', (load, name) => ({ ...load(name), moduleOf: handlerModule })],
  ['#grader/scenarios/raft/node-among-fakes', renamed('drawnRuns', 'drawnRuns', '#grader/scenarios/draws')],
  ['#grader/scenarios/sql/frozen', moved('#harness/simulation/own-data')],
  ['#grader/suites/lab2a/random-steps', () => ({ RandomSteps })],
  [
    '#grader/suites/production/production-cluster',
    renamed('covered', 'covered', '#harness/scenario/store/store-group'),
  ],
  ['#grader/suites/production/sql-client', renamed('SqlClient', 'SimulatedSqlClient')],
  ['#grader/suites/production/sql-tables', renamed('Notes', 'NoteRows')],
  ['#harness/checkers/snapshot-isolation/explain/anomaly', moved('#harness/verdict/anomaly')],
  ['#harness/checkers/store/region-map', renamed('RegionMap', 'CommittedRegionMap')],
  ['#harness/report/html/escape', moved('#harness/report/story/html/escape')],
  ['#harness/scenario/code-source', moved('#harness/simulation/code-source')],
  ['#harness/scenario/property', moved('#harness/verdict/property')],
  ['#harness/scenario/raft/describe-ready', moved('#harness/trace/describe-ready')],
  ['#harness/scenario/raft/describe-state', moved('#harness/trace/describe-state')],
  ['#harness/scenario/sql/sql-cluster', renamed('SqlCluster', 'SimulatedSqlCluster')],
  ['#harness/scenario/verdict', moved('#harness/verdict/verdict')],
  ['#harness/simulation/failure-from', renamed('textOf', 'describeThrown')],
  ['#harness/simulation/network/simulated-transport', moved('#harness/scenario/store/simulated-transport')],
]);

/** The module of the solution that handles a request: `#labs/lab4c/batch-rollback` for `kvBatchRollback`. */
function handlerModule(request: string): string {
  const part = ['kvGet', 'kvPrewrite', 'kvCommit'].includes(request) ? 'lab4b' : 'lab4c';
  const words = request.split(/(?=[A-Z])/).slice(1);
  return `#labs/${part}/${words.join('-').toLowerCase()}`;
}

/** The members of `ScenarioContext` that `RandomSteps` uses. This folder may not import the harness. */
interface StepContext {
  shouldRun(sequence: number, step: number): boolean;
  readonly simulation: {
    readonly choices: { choose(purpose: unknown, actor: number, position: number, bound: number): number };
  };
}

const DRAWS_PER_STEP_MAX = 16;

/**
 * The predecessor of `Draws.steps`. It records its steps as operations, which the replay files of a test that uses it
 * contain.
 */
class RandomSteps {
  private step = 0;
  private draws = 0;

  /** @param number identifies this sequence of steps within the test, starting at 1 */
  constructor(
    private readonly context: StepContext,
    private readonly purpose: unknown,
    private readonly number = 1,
  ) {}

  async run(steps: number, action: () => Promise<void> | void): Promise<void> {
    for (this.step = 1; this.step <= steps; this.step++) {
      this.draws = 0;
      if (this.context.shouldRun(this.number, this.step)) await action();
    }
  }

  /** An integer in [0, `bound`). */
  draw(bound: number): number {
    const position = this.step * DRAWS_PER_STEP_MAX + this.draws++;
    return this.context.simulation.choices.choose(this.purpose, this.number, position, bound);
  }
}

/** What the folder of a part gives to the framework. */
import type { Workload } from '#grader/costs/workload';
import type { FigureValues } from '#harness/scenario/run-scenario';

import type { FreeRun } from './free-run-size';
import type { GradedTest } from './graded-test';
import type { PropertyRecords } from './property-record';

/** The exports of each module, by its path in the folder. A part needs only the first. */
export interface PartModules {
  readonly 'tests/index.ts': SuiteFile;
  readonly 'properties.ts': { readonly properties: PropertyRecords };
  readonly 'contracts/index.ts': ContractsFile;
  readonly 'costs/workloads.ts': { readonly workloads: readonly Workload[] };
  /** The costs of the reference, by the id of the test or workload. */
  readonly 'costs/figures.json': Readonly<Record<string, FigureValues>>;
}

export const PART_MODULES = Object.keys({
  'tests/index.ts': true,
  'properties.ts': true,
  'contracts/index.ts': true,
  'costs/workloads.ts': true,
  'costs/figures.json': true,
} satisfies Record<keyof PartModules, true>);

export interface SuiteFile {
  /** The tests of the parts in that folder, in the order of the parts. */
  readonly tests: readonly GradedTest[];
  /**
   * Tests without points, which a student can pass before any graded test. They are not part of a grade, because a
   * solution can earn all points without passing them. Default: none.
   */
  readonly earlyChecks?: readonly GradedTest[];
  /**
   * The ungraded scenario that the debugger runs for `typekv debug PART --stores 3`. A part defines one only if the
   * default scenario does not fit it.
   */
  readonly freeRun?: FreeRun;
  /** Converts the `variation` in a replay file of an earlier release, if a test has changed its meaning since. */
  readonly convertVariation?: (id: string, stored: StoredVariation) => StoredVariation;
}

/** The fields of a `variation` in a replay file. They are not validated yet. */
export type StoredVariation = Readonly<Record<string, unknown>>;

interface ContractsFile {
  /** The `Contracts` of each file of the solution, by the name of the file. */
  readonly contracts?: Readonly<Record<string, object>>;
}

// Gives `code.load` the types of the database's modules, in every program that has a graded test.
import type {} from '#harness/scenario/database/modules';
import type { Scenario } from '#harness/scenario/scenario';
import type { Setting } from '#harness/scenario/settings';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { PrintedFrame } from '#harness/trace/stack-frame';

import type { ExtraTestFiles } from './tests-of-edition';

/** The description of a graded test. The command line, the documents and the handout read it. */
interface About {
  /** Part and name: `lab1/acknowledged-survives-crash`. */
  readonly id: string;
  readonly part: string;
  /** One sentence that states what the test checks, in terms that a student of the part understands. */
  readonly title: string;
  /** The test's score: a whole number, adding up to 100 per lab. A solution earns all of these points or none. */
  readonly points: number;
  /**
   * Whether the test is a gate: it shows that the solution solves the problem of the part at all. While a gate fails,
   * the other tests of its part run, but earn nothing. Default: false.
   */
  readonly gate?: boolean;
  /** Citations of the literature that explains the tested property. */
  readonly references: string;
  /** The heading in the part's page in `docs/`: `durability`. */
  readonly docsAnchor: string;
  /** Its stack leads to the line that defines the test. */
  readonly definedAt?: Error;
  /** Set when an instructor's or a student's test is loaded. TypeKV's own tests have none. */
  readonly origin?: TestOrigin;
}

/** Where an extra test is written. */
export interface TestOrigin {
  readonly files: ExtraTestFiles;
  /** The listed file that has the test. */
  readonly path: string;
  /** Whether students do not get the test. */
  readonly isHidden: boolean;
  /** The file and line at which the test is declared with `typekv/lab`: `scans.ts:12`. */
  place(): string | undefined;
  /** The file and line of a stack frame; `undefined` unless one of the files has this code. */
  placeOf(frame: PrintedFrame): string | undefined;
  /** The compiled code to which a stack frame refers; `undefined` unless it is that of one of the files. */
  codeOf(frame: PrintedFrame): string | undefined;
}

/** A test that runs in the deterministic simulation, once per seed. */
export interface SimulatedTest extends About, Scenario {
  readonly kind: 'simulated';
  /**
   * `scripted`: the test makes a few calls and checks each result. `exploration`: it tries all orders of some inputs.
   * `simulation`: the stores run on their own. Failures are shown in this order of methods.
   */
  readonly method: 'scripted' | 'exploration' | 'simulation';
  /** The default number of seeds. grader/parts/README.md says how to choose it. */
  readonly seeds: number;
  /**
   * The events that must occur in at least one seed, so that the test cannot pass without testing anything. See
   * `ScenarioContext.cover`.
   */
  readonly coveragePoints: readonly string[];
  /**
   * The coverage points that are required only if the solution has an optional part, keyed by the folder of that part.
   * See `ScenarioContext.hasPart`. Default: none.
   */
  readonly coverageOfParts?: Readonly<Record<string, readonly string[]>>;
  /** Whether the test is written with `typekv/lab`. Default: false. */
  readonly usesLabApi?: boolean;
  /** Whether each store gets its own instances even of the modules that have no state. Default: false. */
  readonly sharesNoModules?: boolean;
}

/** A test on real sockets and clocks: it has no seed and no trace hash. */
export interface RealTest extends About {
  readonly kind: 'real';
  /** After this many milliseconds of real time the test is stuck. */
  readonly maxMilliseconds: number;
  run(code: ModuleScope): Promise<void>;
}

export type GradedTest = SimulatedTest | RealTest;

/** The settings that the seeds of a test draw. */
export function settingsOf(test: GradedTest): readonly Setting[] {
  return test.kind === 'simulated' ? (test.settings ?? []) : [];
}

import type { Clue } from '#harness/report/story/clue';
import type { Story } from '#harness/report/story/story';
import type { SizeThreshold } from '#harness/scenario/inputs';
import type { ChangedSetting } from '#harness/scenario/settings';
import type { AnyKind, KindData } from '#harness/trace/vocabulary';
import type { Anomaly } from '#harness/verdict/anomaly';
import type { Diagnosis } from '#harness/verdict/cause';
import type { Verdict } from '#harness/verdict/verdict';

/** How much a failure shows unasked. With `symptom-first`, nothing that points to the mistake. */
export const HELP_LEVELS = ['full', 'symptom-first'] as const;

export type HelpLevel = (typeof HELP_LEVELS)[number];

/**
 * The data of the report of a failing run. Plain JSON: the page contains it unchanged.
 */
export interface FailureReport extends Pick<Diagnosis, 'cause' | 'stack'> {
  /** The title of the failed test. */
  readonly title: string;
  /** The promise that the run has broken. If there is one, it heads the page in place of the title. */
  readonly headline?: string | undefined;
  /** The sentence of the case that has failed. It heads the page in place of the title and the headline. */
  readonly case?: string;
  /** Where the test has failed, with a path that the reader can open. */
  readonly testPlace?: { readonly file: string; readonly line: number };
  readonly testId: string;
  /** The seed of the failing run. */
  readonly seed: number;
  /** The seed of the run that the report shows: a shrunk run can have another seed. */
  readonly shownSeed: number;
  /** Whether the report shows a smaller run than that of `seed`. */
  readonly isShrunk?: boolean | undefined;
  /** Whether the test makes a fixed sequence of calls, and is neither a simulation nor an exploration. */
  readonly isScripted?: boolean | undefined;
  readonly verdict: Verdict;
  /** The violated property: `linearizability`. */
  readonly property: string;
  /** Describes the failure, in several lines. May contain text of the solution. */
  readonly message: string;
  /** The steps that lead to the failure. */
  readonly story: Story;
  /** All places in the solution that the failure points to. `failureView` chooses among them. */
  readonly clues?: readonly Clue[];
  /** A failing test of an earlier part that this run uses, and the command that runs it. */
  readonly earlier?: { readonly testId: string; readonly command: string } | undefined;
  /** Default: `full`. */
  readonly help?: HelpLevel | undefined;
  /** The first hint for the failure, and the number of all its hints. */
  readonly hint?: { readonly text: string; readonly count: number } | undefined;
  /** Literature about the property: a paper and its section. */
  readonly references: string;
  /** The page of the course and its anchor: `docs/lab2b.md#reads`. */
  readonly docs: string;
  /** The command that reproduces the failure. Empty if the reader does not have the test. */
  readonly replay: string;
  /** The command that opens the run in the debugger. Missing for a test that only calls functions. */
  readonly debug?: string | undefined;
  /** The commands that show the first hint and the next one. Missing if `typekv next` has no hints for the test. */
  readonly hintCommands?: { readonly first: string; readonly next: string } | undefined;
  /** The initial axis of the diagram: virtual time or steps. The reader can switch on the page. */
  readonly axis: ReportAxis;
  /** The number of nodes and peers that are not shown, because they belong to parts of the test that passed. */
  readonly leftOut: number;
  /** The actors in the picture, in the order of the lanes: `client 1`, …, `store 1`, …, `scheduler`. */
  readonly actors: readonly string[];
  /** The settings that shrinking could not set back to their defaults. Default: none. */
  readonly settings?: readonly ChangedSetting[];
  /** Set if the run passes with a smaller input. */
  readonly threshold?: SizeThreshold | undefined;
  readonly faults: readonly ReportFault[];
  /** The faults that a user has decided in the debugger, in their order. Default: none. */
  readonly decidedFaults?: readonly string[] | undefined;
  /** The events, in the order in which they happened. */
  readonly events: readonly ReportEvent[];
  /** The client operations whose results no order of the operations explains. */
  readonly illegalOperations: readonly OperationName[];
  /** The transactions that violate snapshot isolation. */
  readonly anomaly?: Anomaly | undefined;
  /** The test's own summary: the history of its clients, the state of its nodes, or both. Empty if it has none. */
  readonly history: string;
  /** The last lines that the solution has printed. */
  readonly printed?: readonly string[] | undefined;
}

export type ReportAxis = 'time' | 'step';

/**
 * One event of the trace (`harness/trace/trace.ts`), with bytes as text. `harness/trace/vocabulary.ts` defines its
 * data.
 */
export type ReportEvent<Kind extends AnyKind = AnyKind> = {
  [Each in Kind]: {
    /** Virtual microseconds since the start of the run. */
    readonly at: number;
    readonly actor: string;
    readonly kind: Each;
    readonly data: WithoutBytes<KindData[Each]>;
    readonly isFolded?: true;
    /** See `Trace.step`. */
    readonly step?: number;
  };
}[Kind];

type WithoutBytes<Data> = { readonly [Field in keyof Data]: Exclude<Data[Field], Uint8Array> };

export interface ReportFault {
  /** One line: `store 1 is partitioned from store 2 and store 3`. */
  readonly label: string;
  /** The display name of the fault's kind: `partition`, `crash`, `slow disk`. */
  readonly kind: string;
  /** The actors that it affects; for a partition, the smaller side. */
  readonly actors: readonly string[];
  /** For a partition that loses messages: the other side. Empty if that is all other actors. */
  readonly others?: readonly string[];
  readonly fromMicros: number;
  /** When the fault ends; `null` if it lasts until the end of the run, because JSON has no Infinity. */
  readonly toMicros: number | null;
}

/** A client operation, as identified by its `invoke` and `return` events. */
export interface OperationName {
  readonly actor: string;
  readonly operation: number;
}

/** The id of the page's element that contains the report as JSON. */
export const DATA_ID = 'report-data';

/** The heading of `FailureReport.history`. */
export const HISTORY_TITLE = 'Summary of the test';

/** The text in the place of an empty replay command. */
export const NO_REPLAY = 'This test is hidden, so only your instructor can run it.';

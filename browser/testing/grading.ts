import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';

export interface GradingRequest {
  /** The program of `browser/worker/worker.ts`. */
  readonly program: string;
  readonly files: Readonly<Record<string, string>>;
  readonly folders: PartFolders;
  readonly tests: readonly PlannedSeeds[];
  /** Confirm and shrink failures. */
  readonly confirm: boolean;
}

export interface PlannedSeeds {
  readonly id: string;
  readonly firstSeed: number;
  readonly seeds: number;
}

/** The part of a result that must be equal on the command line and in a browser. */
export type GradingResult = ReturnType<typeof resultOf>;

export function resultOf(run: TestRun): object {
  const { explanation } = run;
  const { verdict = 'pass', property = '', message = '', cause } = run.smallestFailure?.failure ?? {};
  const loop = cause?.kind === 'endless loop' ? (cause.name?.split('/').at(-1) ?? '') : '';
  const [place = ''] = /lab\d\w*\/[\w-]+\.ts:\d+/.exec(message) ?? [];
  const shrunk = explanation && {
    ...explanation,
    message: '',
    cause: cause?.kind,
    stack: [],
    // A page has the tests only as a bundle, so it cannot name a line of their files.
    testPlace: undefined,
    clue: undefined,
    checked: explanation.checked.clues.map((clue) => ({ ...clue, place: [clue.place.function, clue.place.line] })),
    part: explanation.part.events.map(withoutStacks),
  };
  return { id: run.test.id, verdict, property, loop, place, ...run.summary(), shrunk };
}

/**
 * Removes stack traces from a trace event, because each JavaScript engine formats them differently. They occur in error
 * messages, and in the field `by`, which says what code opened a storage reader. The lines of the solution stay, but
 * without the solution's folder, which is another one in a browser.
 */
function withoutStacks(event: { readonly data: Readonly<Record<string, unknown>> }): object {
  const lines = ['line', 'callerLine', 'sentLine'].map((field) => {
    const line = event.data[field];
    return [field, typeof line === 'string' ? line.replace(/^.*[\\/](?=lab\d\w*[\\/])/, '') : line] as const;
  });
  return { ...event, data: { ...event.data, ...Object.fromEntries(lines), message: undefined, by: undefined } };
}

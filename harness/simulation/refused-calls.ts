import { errorName, textOf } from '#harness/simulation/failure-from';
import type { Trace } from '#harness/trace/trace';
import { TypeKVError, errorText } from '#kit/errors';

/** A call of an interface that failed with a `TypeKVError`. */
export interface RefusedCall {
  /** `UnknownColumnFamily: there is no column family "x"` */
  readonly error: string;
  /** The stack of the call, with one frame per line, innermost first. */
  readonly stack: string;
  /**
   * No other call was made after it, and its error did not reach the caller: the solution may have hidden the cause of
   * a wrong result.
   */
  readonly isHidden: boolean;
}

/** The errors that a test has received and expected. */
const expected = new WeakSet<object>();

/** A test has received an error that it expected. Such a refusal explains nothing that happens later. */
export function expectedRefusal(error: object): void {
  expected.add(error);
}

/** Only the last calls can explain the end of a run. */
const CALLS_MAX = 500;

interface Call {
  readonly answer: Promise<unknown> | undefined;
  /** Instead of an answer: what the call threw. */
  readonly thrown: unknown;
  /** Made with the call. An answer often fails in a later event, whose stack does not contain the caller. */
  readonly site: Error;
  /** The number of events before the call. */
  readonly eventsBefore: number;
}

/**
 * The last interface calls of a run whose events are kept. Their answers are read after the run: a handler that is
 * added earlier would hide that the solution does not handle an error.
 */
export class RecentCalls {
  private readonly calls: Call[] = [];

  constructor(private readonly trace: Trace) {}

  /** Called inside of the call, so that the stack names the caller. */
  add(answer: Promise<unknown> | undefined, thrown?: unknown): void {
    this.calls.push({ answer, thrown, site: new Error(), eventsBefore: this.trace.recorded });
    if (this.calls.length > CALLS_MAX) this.calls.shift();
  }

  /** The stacks of the last calls, the last one first, each with one frame per line, innermost first. */
  last(count: number): readonly string[] {
    return this.calls.slice(-count).reverse().map(stackOf);
  }

  /** The calls that failed, the last one first. Only after the run. */
  async refused(): Promise<RefusedCall[]> {
    const last = this.calls.at(-1);
    const calls = await Promise.all([...this.calls].reverse().map(refusedCall));
    return calls.flatMap((call, i) => {
      if (call === undefined) return [];
      const { error, stack, isExpected } = call;
      return { error, stack, isHidden: i === 0 && !isExpected && !this.isAnswered(error, last!.eventsBefore) };
    });
  }

  /** Whether an answer or an exception has the code of the error. The rest of its text may be shortened. */
  private isAnswered(error: string, eventsBefore: number): boolean {
    const code = error.slice(0, error.indexOf(': ') + 1);
    const later = this.trace.since(eventsBefore);
    return later.some(({ data }) =>
      [data['what'], data['result'], data['summary']].some((text) => String(text).includes(code)),
    );
  }
}

async function refusedCall({
  answer,
  thrown,
  site,
}: Call): Promise<(Omit<RefusedCall, 'isHidden'> & { isExpected: boolean }) | undefined> {
  const error = answer === undefined ? thrown : await rejectionOf(answer);
  // A solution may have changed the error.
  if (!(error instanceof TypeKVError) || errorName(error) !== 'TypeKVError') return undefined;
  return { error: String(errorText(error)), stack: stackOf({ site }), isExpected: expected.has(error) };
}

function stackOf({ site }: Pick<Call, 'site'>): string {
  return textOf(site).split('\n').slice(1).join('\n');
}

/** `undefined` if the promise was fulfilled, or is still pending. */
function rejectionOf(answer: Promise<unknown>): Promise<unknown> {
  const rejected = answer.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  // Later than the answer of a settled promise, by some microtasks.
  const pending = Promise.resolve().then(() => Promise.resolve(undefined));
  return Promise.race([rejected, pending]);
}

import { errorName, describeThrown } from '#harness/simulation/failure-from';
import { type Trace, ofKind } from '#harness/trace/trace';
import { TypeKVError, errorText } from '#kit/errors';

/** A solution's call of a simulated interface (such as the engine) that failed with a `TypeKVError`. */
export interface RefusedCall {
  /** The error as text: `UnknownColumnFamily: there is no column family "x"`. */
  readonly error: string;
  /** The error's message. A solution that passes the error on may put anything before it. */
  readonly message: string;
  /** The stack of the call, as V8 prints it. */
  readonly stack: string;
  /**
   * Whether the solution may have swallowed the error: this was the last call, and its error did not reach the test.
   */
  readonly isHidden: boolean;
  /** Whether the test has sent another request since the call. */
  readonly isOld?: boolean;
}

/** The errors that a test has received and expected. */
const expected = new WeakSet<object>();

/** Marks an error as expected by the test, so that it is not reported as a possible cause of a later failure. */
export function expectedRefusal(error: object): void {
  expected.add(error);
}

/** The number of recent calls to remember. Older calls are unlikely to explain why a run ended. */
const CALLS_MAX = 500;

interface Call {
  readonly answer: Promise<unknown> | undefined;
  /** The exception, if the call threw instead of returning a promise. */
  readonly thrown: unknown;
  /**
   * Captures the stack at the time of the call. A promise often rejects in a later event, whose stack does not contain
   * the caller.
   */
  readonly site: Error;
  /** The number of events before the call. */
  readonly eventsBefore: number;
}

/**
 * Remembers the last interface calls, in runs that keep their events. The calls' promises are inspected only after the
 * run, because attaching a handler earlier would mask the solution's unhandled rejections.
 */
export class RecentCalls {
  private readonly calls: Call[] = [];

  constructor(private readonly trace: Trace) {}

  /** Records a call. Must be called during the call, so that the stack contains the caller. */
  add(answer: Promise<unknown> | undefined, thrown?: unknown): void {
    this.calls.push({ answer, thrown, site: new Error(), eventsBefore: this.trace.recorded });
    if (this.calls.length > CALLS_MAX) this.calls.shift();
  }

  /** The stacks of the last calls, the last one first, as V8 prints them. */
  last(count: number): readonly string[] {
    return this.calls
      .slice(-count)
      .reverse()
      .map(({ site }) => describeThrown(site));
  }

  /** The calls that failed, most recent first. Call this only after the run. */
  async refused(): Promise<RefusedCall[]> {
    const last = this.calls.at(-1);
    const recent = this.calls.toReversed();
    const calls = await Promise.all(recent.map(refusedCall));
    return calls.flatMap((call, i) => {
      if (call === undefined) return [];
      const { isExpected, ...refused } = call;
      const isHidden = i === 0 && !isExpected && !this.isAnswered(call.error, last!.eventsBefore);
      const isOld = ofKind(this.trace.since(recent[i]!.eventsBefore), 'call', 'invoke').length > 0;
      return { ...refused, isHidden, isOld };
    });
  }

  /**
   * Whether the solution passed the error on: an answer or exception after the failed call contains the error's code.
   * Only the code is compared, because the text may be truncated.
   */
  private isAnswered(error: string, eventsBefore: number): boolean {
    const code = error.slice(0, error.indexOf(': ') + 1);
    return ofKind(this.trace.since(eventsBefore), 'send', 'return', 'result')
      .flatMap(({ kind, data }) => [...(data.values ?? []), kind === 'result' && data.error])
      .some((value) => typeof value === 'string' && value.includes(code));
  }
}

async function refusedCall({
  answer,
  thrown,
  site,
}: Call): Promise<(Omit<RefusedCall, 'isHidden'> & { isExpected: boolean }) | undefined> {
  const error = answer === undefined ? thrown : await rejectionOf(answer);
  // Check the name as well as the class, because a solution may have modified the error object.
  if (!(error instanceof TypeKVError) || errorName(error) !== 'TypeKVError') return undefined;
  const [text, message] = [String(errorText(error)), String(error.message)];
  return { error: text, message, stack: describeThrown(site), isExpected: expected.has(error) };
}

/** The reason for which `answer` was rejected; `undefined` if it was fulfilled or is still pending. */
function rejectionOf(answer: Promise<unknown>): Promise<unknown> {
  const rejected = answer.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  // `pending` resolves only after a few microtasks. So it wins the race below only if `answer` has not settled yet.
  const pending = Promise.resolve().then(() => Promise.resolve(undefined));
  return Promise.race([rejected, pending]);
}

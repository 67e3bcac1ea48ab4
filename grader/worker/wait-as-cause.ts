/** Decides whether the wait that `findEndlessWait` has found explains a failure. */
import type { LineClue } from '#harness/report/story/clue';
import type { Failure } from '#harness/verdict/verdict';

/** These failures have their own explanation, whatever else the solution does. */
const WITHOUT_WAIT: readonly string[] = ['not implemented', 'forbidden call'];

/** A wait that is known never to end comes before other marks, because a missing answer or an open reader follows. */
export function isCausedByWait({ verdict, property }: Failure, wait: LineClue | undefined): wait is LineClue {
  return wait?.kind === 'fact' && verdict !== 'unknown' && !WITHOUT_WAIT.includes(property);
}

export function withWaitAsCause(failure: Failure, { place }: LineClue): Failure {
  const { file, line, function: name } = place;
  // The stack of a crash is shown even with little help, so it must not give the wait away.
  const stack = failure.verdict === 'crash' ? failure.stack : [{ name, method: name, file, line }];
  return { ...failure, cause: { kind: 'endless wait', name: `${file}:${line}` }, stack };
}

/** A known loop is the better explanation: if it holds a latch, it keeps correct code waiting. */
export function guessedWait({ cause }: Failure, wait: LineClue | undefined): LineClue | undefined {
  return wait?.kind === 'guess' && cause?.kind !== 'endless loop' ? wait : undefined;
}

import { type TraceEvent, ofKind } from '#harness/trace/trace';

/**
 * The last call of a test to the solution, and what it returned: `node 2: propose "x", returns 3@2`. `undefined` if the
 * trace has none.
 */
export function lastCallOf(trace: readonly TraceEvent[]): string | undefined {
  const call = ofKind(trace, 'call').at(-1);
  if (call === undefined) return undefined;
  const isOfActor = ({ actor }: TraceEvent): boolean => actor === call.actor;
  const name = ofKind(trace, 'subject').find(isOfActor)?.data.name ?? call.actor;
  const result = ofKind(trace.slice(trace.lastIndexOf(call)), 'result').find(isOfActor)?.data.what;
  return `${name}: ${call.data.what}${result === undefined ? '' : `, ${result}`}`;
}

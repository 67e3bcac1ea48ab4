import type { TraceEvent } from '#harness/trace/trace';

/**
 * The last call of a test to the solution, and what it returned: `node 2: propose "x", returns 3@2`. `undefined` if the
 * trace has none.
 */
export function lastCallOf(trace: readonly TraceEvent[]): string | undefined {
  const at = trace.findLastIndex(({ kind }) => kind === 'call');
  if (at < 0) return undefined;
  const { actor, data } = trace[at]!;
  const isOfActor = (event: TraceEvent, kind: TraceEvent['kind']): boolean =>
    event.kind === kind && event.actor === actor;
  const name = trace.find((event) => isOfActor(event, 'subject'))?.data['name'] ?? actor;
  const result = trace.slice(at).find((event) => isOfActor(event, 'result'))?.data['what'];
  return `${String(name)}: ${String(data['what'])}${result === undefined ? '' : `, ${String(result)}`}`;
}

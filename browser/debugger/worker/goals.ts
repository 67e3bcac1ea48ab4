import type { Goal } from '#cli/debug/messages';
import type { TraceEvent } from '#harness/trace/trace';

import type { SteppedRun } from './stepped-run';

/** Returns a function that says whether the last event has reached the goal. Only events after step `from` count. */
export function watchFor(goal: Goal, run: SteppedRun, from: number): () => boolean {
  let requests: readonly string[] = [];
  return () => {
    const before = requests;
    if (goal.kind === 'request' && run.step >= from) requests = requestsIn(run);
    if (run.step <= from) return false;
    return requests.some((name) => !before.includes(name)) || hasHappened(goal, run.traceFrom(run.step));
  };
}

/** The clients that can send their next request. */
function requestsIn({ decided }: SteppedRun): readonly string[] {
  return decided.channels().flatMap(({ name, subject }) => (subject.kind === 'request' ? [name] : []));
}

/**
 * The kinds of events that do not count as something happening to a store: routine timers, log lines, and state
 * changes, which other events explain.
 */
const QUIET: ReadonlySet<string> = new Set(['timer', 'state', 'log']);

/**
 * Whether the events of one step reach a goal. Two goals are not detected here: the end of the run, which stops the run
 * anyway, and a waiting client request, which does not appear in the trace.
 */
function hasHappened(goal: Goal, events: readonly TraceEvent[]): boolean {
  switch (goal.kind) {
    case 'actor':
      return events.some(({ actor, kind }) => actor === goal.actor && !QUIET.has(kind));
    case 'leader':
      return events.some(({ kind, data }) => kind === 'status' && data.role === 'leader');
    case 'message':
      return events.some(({ kind, data }) => (kind === 'receive' || kind === 'drop') && data.message === goal.message);
    case 'answer':
      return events.some(({ kind }) => kind === 'return');
    case 'request':
    case 'end':
      return false;
  }
}

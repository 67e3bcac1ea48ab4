import type { Goal } from '#cli/debug/messages';
import type { TraceEvent } from '#harness/trace/trace';

/**
 * The kinds of events that do not count as something happening to a store: routine timers, log lines, and state
 * changes, which other events explain.
 */
const QUIET: ReadonlySet<string> = new Set(['timer', 'state', 'log']);

/**
 * Whether the events of one step reach a goal. Two goals are not detected here: the end of the run stops every search
 * anyway, and a waiting request does not appear in the trace.
 */
export function hasHappened(goal: Goal, events: readonly TraceEvent[]): boolean {
  switch (goal.kind) {
    case 'actor':
      return events.some(({ actor, kind }) => actor === goal.actor && !QUIET.has(kind));
    case 'leader':
      return events.some(({ kind, data }) => kind === 'status' && data['role'] === 'leader');
    case 'message':
      return events.some(
        ({ kind, data }) => (kind === 'receive' || kind === 'drop') && data['message'] === goal.message,
      );
    case 'answer':
      return events.some(({ kind }) => kind === 'return');
    case 'request':
    case 'end':
      return false;
  }
}

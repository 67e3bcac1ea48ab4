import type { Goal } from '#cli/debug/messages';
import type { TraceEvent } from '#harness/trace/trace';

/** What a store does all the time, and its state, of which other events say why it changed. */
const QUIET: ReadonlySet<string> = new Set(['timer', 'state', 'log']);

/**
 * Whether the events of one step reach a goal. The end of the run ends every search for one. Of a request that waits,
 * the trace says nothing.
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

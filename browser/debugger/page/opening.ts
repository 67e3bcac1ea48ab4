import type { Explained, Opened, StepEvent } from '#cli/debug/messages';
import { isHeartbeat } from '#harness/trace/vocabulary';

/**
 * The position at which the debugger opens a failing run: the step of the story in which the marked line ran, or else
 * its last step that is not idle. A run that is stuck ends with timers and heartbeats, and so may its story.
 */
export function openingPosition(
  { view: { symptom, line } }: Explained,
  { trace, steps }: Pick<Opened, 'trace' | 'steps'>,
): number {
  const positions = (symptom.story?.steps ?? []).map(({ event }) => event);
  const ofClue = positions[(line?.step ?? 0) - 1];
  const busy = new Set(trace.filter((event) => !isIdle(event)).map(({ step }) => step));
  const told = positions.filter((position) => position !== undefined);
  return ofClue ?? told.findLast((position) => busy.has(position)) ?? told.at(-1) ?? steps;
}

function isIdle({ kind, data }: StepEvent): boolean {
  return ['timer', 'receive', 'state'].includes(kind) || (kind === 'send' && isHeartbeat(data.type));
}

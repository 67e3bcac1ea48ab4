import type { ReportEvent } from '#harness/report/report-data';
import { SENTENCE_MAX, type Step } from '#harness/story/story';

import type { FailedRun } from './failed-run';
import { capitalized, clipped } from './wording';

const MICROSECONDS_PER_MILLISECOND = 1000;

/**
 * Tells the longest held wait that has ended during an operation of the violation, and the changes of leaders during
 * that wait. Empty if there is no such wait.
 */
export function heldWaitStep({ events, illegalOperations }: Pick<FailedRun, 'events' | 'illegalOperations'>): Step[] {
  const isIllegal = ({ actor, data }: ReportEvent<'invoke' | 'return'>): boolean =>
    illegalOperations.some((each) => each.actor === actor && each.operation === data.operation);
  let open = 0;
  let longest: ReportEvent<'fault'> | undefined;
  for (const event of events) {
    if (event.kind === 'invoke' && isIllegal(event)) open++;
    if (event.kind === 'return' && isIllegal(event)) open--;
    if (open > 0 && event.kind === 'fault' && heldMs(event) > heldMs(longest)) longest = event;
  }
  if (longest === undefined) return [];
  const leaders = newLeaders(events, longest.at - heldMs(longest) * MICROSECONDS_PER_MILLISECOND, longest.at);
  const meanwhile = leaders.length === 0 ? '' : ` New leaders in that time: ${leaders.join(', then ')}.`;
  return [{ say: clipped(`${capitalized(longest.data.what)}.${meanwhile}`, SENTENCE_MAX), fault: 'held' }];
}

function heldMs(fault: ReportEvent<'fault'> | undefined): number {
  return fault?.data.heldMs ?? 0;
}

/** The stores that have become leaders between two times, in this order. Several regions of a store count once. */
function newLeaders(events: readonly ReportEvent[], from: number, to: number): string[] {
  const roles = new Map<string, unknown>();
  const leaders: string[] = [];
  for (const { kind, actor, at, data } of events) {
    if (kind !== 'status' || at > to) continue;
    const peer = `${actor} ${data.region}`;
    const isNew = data.role === 'leader' && roles.get(peer) !== 'leader';
    if (isNew && at >= from && leaders.at(-1) !== actor) leaders.push(actor);
    roles.set(peer, data.role);
  }
  return leaders;
}

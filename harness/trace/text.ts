import { printBytes } from '#kit/bytes';
import { type TraceEvent, isVoteResponse } from '#harness/trace/trace';
import type { TraceValue } from '#harness/trace/vocabulary';

/** Prints an event with all its fields, for comparing two events: `receive message=7 from=store 2 at 12.3 ms`. */
export function printBriefly({ at, kind, data }: TraceEvent): string {
  return `${kind}${printData(data)} at ${at / 1000} ms`;
}

/** Describes an event in readable form, without digests: `sent heartbeat #7 to store 2 at 12.3 ms`. */
export function tellBriefly(event: TraceEvent): string {
  return `${tellWhat(event)} at ${event.at / 1000} ms`;
}

const DISK_DEEDS: Readonly<Record<string, string>> = {
  get: 'read its disk',
  next: 'read its disk',
  write: 'began a write',
  written: 'completed a write',
};

/** Like `tellBriefly`, for a node whose code sees a `Disk` and not the engine below it. */
export function tellWithoutEngine(event: TraceEvent): string {
  const deed = DISK_DEEDS[event.kind];
  return deed === undefined ? tellBriefly(event) : `${deed} at ${event.at / 1000} ms`;
}

function tellWhat(event: TraceEvent): string {
  const { kind, data } = event;
  if (kind === 'receive') return `got #${data.message} from ${data.from}`;
  if (kind === 'drop') return `lost #${data.message} (${data.why})`;
  if (kind !== 'send') return `${kind}${printData(data, 'digest')}`;
  const answer = isVoteResponse(event) && data.content ? ` (${data.content})` : '';
  const together = data.with === undefined ? '' : ` with #${data.with}`;
  return `sent ${data.type} #${data.message}${together} to ${data.to}${answer}`;
}

/** Leaves out the facts that are objects, because the descriptions say the same. */
function printData(data: TraceEvent['data'], except?: string): string {
  const fields = Object.entries(data as Readonly<Record<string, TraceValue>>);
  return fields
    .map(([name, value]) => [name, value instanceof Uint8Array ? printBytes(value) : value] as const)
    .flatMap(([name, value]) => (name === except || typeof value === 'object' ? [] : ` ${name}=${value}`))
    .join('');
}

/** The first difference of two traces, in words; `undefined` if they are equal. */
export function firstDifference(left: readonly TraceEvent[], right: readonly TraceEvent[]): string | undefined {
  const length = Math.max(left.length, right.length);
  for (let i = 0; i < length; i++) {
    const [one, other] = [describe(left[i]), describe(right[i])];
    if (one !== other) return `The first event that differs is number ${i + 1}: ${one}; in the other run: ${other}.`;
  }
  return undefined;
}

function describe(event: TraceEvent | undefined): string {
  return event === undefined ? 'the run was over' : `${event.actor} ${printBriefly(event)}`;
}

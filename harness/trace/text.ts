import { printBytes } from '#kit/bytes';
import { type TraceEvent, isVoteResponse } from '#harness/trace/trace';
import type { TraceValue } from '#harness/trace/vocabulary';

/** Prints an event with all its fields, for comparing two events: `receive message=7 from=store 2 at 12.3 ms`. */
export function printBriefly({ at, kind, data }: TraceEvent): string {
  return `${kind}${printData(data)} at ${at / 1000} ms`;
}

/** Describes an event in readable form, without digests: `sent heartbeat #7 to store 2 at 12.3 ms`. */
export function tellBriefly(event: TraceEvent): string {
  return `${tellWhat(event)}${tellAnswer(event)} at ${event.at / 1000} ms`;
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

function tellWhat({ kind, data }: TraceEvent): string {
  const { digest: _, ...rest } = data as Readonly<Record<string, string | number>>;
  if (kind === 'send')
    return (
      `sent ${rest['type']} #${rest['message']}${rest['with'] === undefined ? '' : ` with #${rest['with']}`} to ` +
      `${rest['to']}`
    );
  if (kind === 'receive') return `got #${rest['message']} from ${rest['from']}`;
  if (kind === 'drop') return `lost #${rest['message']} (${rest['why']})`;
  return `${kind}${printData(rest)}`;
}

/** Extracts the outcome from a message's summary: ` (rejected)` for `vote response 2→1 term 3: rejected`. */
function tellAnswer(event: TraceEvent): string {
  const answer = isVoteResponse(event) ? /term \d+: (.+)$/.exec(String(event.data['summary']))?.[1] : undefined;
  return answer === undefined ? '' : ` (${answer})`;
}

function printData(data: TraceEvent['data']): string {
  return Object.entries(data)
    .map(([name, value]) => ` ${name}=${printValue(value)}`)
    .join('');
}

function printValue(value: TraceValue): string {
  return value instanceof Uint8Array ? printBytes(value) : String(value);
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

import type { RunResult } from '#harness/scenario/run-scenario';
import type { TraceEvent } from '#harness/trace/trace';
import { type EventKind, SIMULATION_ACTOR } from '#harness/trace/vocabulary';

const COUNTED: ReadonlySet<string> = new Set<EventKind>(['invoke', 'return', 'crash', 'status']);

/** The number of trace events per client call: the call and its answer. */
const EXCHANGE_LENGTH = 2;

const CRASHES: ReadonlySet<string> = new Set(['crash', 'power failure', 'process exit']);

/**
 * Measures the size of a run as the number of events that a person has to read. It counts faults, client calls and
 * answers, crashes, and changes of a store's public status. It does not count ticks, disk completions, messages that
 * change nothing, or a new applied index, which follows from the commit index. A call that is retried until its answer
 * differs counts once.
 */
export function countEvents(run: Pick<RunResult, 'faults' | 'scriptedFaults' | 'trace'>): number {
  const counted = withoutApplied(run.trace).filter(
    ({ kind, actor }) => COUNTED.has(kind) && actor !== SIMULATION_ACTOR,
  );
  const repeated = counted.filter((event, i) => isRepeated(event, counted[i - EXCHANGE_LENGTH]));
  // A planned crash appears both as a fault and as a trace event, and must count only once.
  const planned = [...run.scriptedFaults, ...run.faults].filter(({ kind }) => !CRASHES.has(kind));
  return counted.length - repeated.length + planned.length;
}

/** Removes the status events in which only the applied index has changed. */
function withoutApplied(trace: readonly TraceEvent[]): TraceEvent[] {
  const last = new Map<string, string>();
  return trace.filter(({ kind, actor, data }) => {
    if (kind !== 'status') return true;
    const { applied: _, ...status } = data;
    const peer = `${actor} ${status.region}`;
    const isNew = last.get(peer) !== JSON.stringify(status) || data.applied === undefined;
    last.set(peer, JSON.stringify(status));
    return isNew;
  });
}

/**
 * Whether a client's call or answer is the same as `before`, the corresponding event of its previous call, with no
 * other event in between.
 */
function isRepeated({ kind, actor, data }: TraceEvent, before: TraceEvent | undefined): boolean {
  if (actor !== before?.actor) return false;
  if (kind === 'invoke' && before.kind === kind) return data.to === before.data.to && data.what === before.data.what;
  return (
    kind === 'return' &&
    before.kind === kind &&
    data.outcome === before.data.outcome &&
    data.result === before.data.result
  );
}

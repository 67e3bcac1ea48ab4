import { printBytes } from '#kit/bytes';
import type { ReportEvent } from '#harness/report/report-data';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';
import type { TraceEvent } from '#harness/trace/trace';

/**
 * The order of the lanes by kind of actor, from the top. A `region` is a fake peer, and a `file` is a module whose
 * functions the test calls.
 */
const LANE_ORDER = ['client', 'file', 'region', 'node', 'peer', 'other', 'store', 'scheduler'];

/** The events of a trace as plain JSON: bytes as printable text, and no undefined values. */
export function reportEvents(trace: readonly TraceEvent[]): ReportEvent[] {
  return trace.map((event) => {
    const data: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(event.data)) {
      if (value !== undefined) data[name] = value instanceof Uint8Array ? printBytes(value) : value;
    }
    return { ...event, data } as ReportEvent;
  });
}

/**
 * The actors of a run that have lanes, in the order of the lanes: clients, the nodes and peers of a test, stores, the
 * scheduler.
 */
export function actorsOf(events: readonly ReportEvent[]): string[] {
  const actors = [...new Set(events.map((event) => event.actor))].filter((actor) => laneRank(actor) >= 0);
  return actors.sort((left, right) => laneRank(left) - laneRank(right) || numberOf(left) - numberOf(right));
}

/**
 * Removes the events of actors that were created but never used. A scripted test often uses only some members of a
 * group.
 */
export function withoutIdle(events: readonly ReportEvent[]): ReportEvent[] {
  const busy = new Set(events.filter(({ kind }) => !PASSIVE.has(kind)).map(({ actor }) => actor));
  return events.filter(({ actor }) => busy.has(actor));
}

const PASSIVE: ReadonlySet<string> = new Set(['start', 'status', 'state']);

function laneRank(actor: string): number {
  if (actor === SIMULATION_ACTOR) return -1;
  const [kind = ''] = actor.split(' ');
  const rank = LANE_ORDER.indexOf(kind.endsWith('.ts') ? 'file' : kind);
  // A test can give its nodes and peers any name, so `LANE_ORDER` may not list this kind of actor.
  return rank >= 0 ? rank : LANE_ORDER.indexOf('other');
}

function numberOf(actor: string): number {
  return Number(actor.split(' ')[1] ?? 0) || 0;
}

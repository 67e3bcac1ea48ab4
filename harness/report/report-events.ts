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
  // The members of a group stay together, after the nodes without a number.
  const groups = ['', ...actors.map(groupOf)];
  const groupRank = (actor: string): number => groups.indexOf(groupOf(actor));
  return actors.sort(
    (left, right) =>
      laneRank(left) - laneRank(right) || groupRank(left) - groupRank(right) || numberOf(left) - numberOf(right),
  );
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
  return actor === SIMULATION_ACTOR ? -1 : LANE_ORDER.indexOf(laneKind(actor));
}

/** The item of `LANE_ORDER` for an actor. A test can give its nodes and peers any name, so it may be `other`. */
export function laneKind(actor: string): string {
  const [kind = ''] = actor.split(' ');
  if (kind.endsWith('.ts')) return 'file';
  return LANE_ORDER.includes(kind) ? kind : 'other';
}

function groupOf(actor: string): string {
  return numberOf(actor) === 0 ? '' : actor.split(' ')[0]!;
}

function numberOf(actor: string): number {
  return Number(actor.split(' ')[1] ?? 0) || 0;
}

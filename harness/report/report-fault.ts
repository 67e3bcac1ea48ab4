import { type Fault, descriptionOf } from '#harness/simulation/faults/kinds';
import type { ReportEvent, ReportFault } from '#harness/report/report-data';
import { type Address, actorName } from '#harness/simulation/address';
import { MICROSECONDS_PER_MILLISECOND, toMicroseconds } from '#harness/simulation/simulation';
import { withNames } from '#harness/trace/renamed';

/**
 * Converts a fault of the run's fault plan into the data from which the report draws it.
 * @param names maps actor names in the trace to display names, for the actors that the report renames
 */
export function reportFault(fault: Fault, names: ReadonlyMap<string, string> = new Map()): ReportFault {
  const definition = descriptionOf(fault.kind);
  const { fromMs, toMs } = definition.time(fault);
  const nameOf = (address: Address): string => names.get(actorName(address)) ?? actorName(address);
  return {
    label: withNames(definition.describe(fault), names),
    kind: definition.name ?? fault.kind,
    actors: definition.addresses(fault).map(nameOf),
    ...(fault.kind === 'partition' && fault.border !== 'stall' && { others: (fault.from ?? []).map(nameOf) }),
    fromMicros: toMicroseconds(fromMs),
    toMicros: toMs === Infinity ? null : toMicroseconds(toMs),
  };
}

/**
 * The faults of a run, with its crashes as they have happened. A planned crash can wait for a call, and the end of
 * another crash can restart its store early, so only the events say when a store was down.
 */
export function reportFaults(
  plan: readonly Fault[],
  events: readonly ReportEvent[],
  names: ReadonlyMap<string, string>,
): ReportFault[] {
  const omittedUntil = events.findLast(({ kind, isFolded }) => kind === 'omitted' && !isFolded)?.at ?? -1;
  const unlisted = new Set(events.filter(({ kind }) => kind === 'crash'));
  return plan.flatMap((fault) => {
    const planned = reportFault(fault, names);
    if (fault.kind !== 'crash') return [planned];
    const { actors, fromMicros, toMicros, label } = planned;
    if (fromMicros <= omittedUntil) return [{ ...planned, label: `planned: ${label}` }];
    const crashes = [...unlisted].filter(
      ({ actor, at }) => actors.includes(actor) && at >= fromMicros && at <= (toMicros ?? Infinity),
    );
    for (const crash of crashes) unlisted.delete(crash);
    return crashes.map((crash) => reportFault({ ...fault, afterCalls: 0, ...outageOf(crash, events) }, names));
  });
}

function outageOf(crash: ReportEvent, events: readonly ReportEvent[]): { atMs: number; downMs: number } {
  const start = events
    .slice(events.indexOf(crash))
    .find(({ kind, actor }) => kind === 'start' && actor === crash.actor);
  const downMicros = (start?.at ?? Infinity) - crash.at;
  return { atMs: crash.at / MICROSECONDS_PER_MILLISECOND, downMs: downMicros / MICROSECONDS_PER_MILLISECOND };
}

import { type Fault, descriptionOf } from '#harness/simulation/faults/kinds';
import type { ReportFault } from '#harness/report/report-data';
import { type Address, actorName } from '#harness/simulation/address';
import { toMicroseconds } from '#harness/simulation/simulation';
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

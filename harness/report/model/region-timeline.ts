import type { ReportEvent } from '#harness/report/report-data';

/** One entry in the timeline of the regions: a new state of a region, a new leader, or the removal of a peer. */
export interface RegionMoment {
  /** When the first store recorded the change, in virtual microseconds. */
  readonly at: number;
  readonly region: number;
  readonly kind: 'state' | 'leader' | 'removal';
  readonly what: string;
  /** The stores that recorded the change, in the order in which they did. */
  readonly stores: readonly string[];
}

/**
 * The changes of the regions in a run, in chronological order: key ranges, epochs, peers and leaders. Empty for a run
 * whose regions cannot change.
 */
export function regionTimeline(events: readonly ReportEvent[]): RegionMoment[] {
  const moments: (RegionMoment & { stores: string[] })[] = [];
  const known = new Map<string, RegionMoment & { stores: string[] }>();
  const add = (at: number, region: number, kind: RegionMoment['kind'], what: string, store: string): void => {
    const same = known.get(`${region} ${what}`);
    if (same?.stores.includes(store) === false) same.stores.push(store);
    if (same !== undefined) return;
    const moment = { at, region, kind, what, stores: [store] };
    known.set(`${region} ${what}`, moment);
    moments.push(moment);
  };
  for (const { at, actor, kind, data } of events) {
    if (kind === 'region')
      add(at, data.region, data.state ? 'state' : 'removal', data.state ?? `its peer on ${actor} is removed`, actor);
    if (kind === 'status' && data.region !== undefined && data.role === 'leader')
      add(at, data.region, 'leader', `${actor} leads in term ${data.term}`, actor);
  }
  return moments.some(({ kind }) => kind !== 'leader') ? moments : [];
}

/** Describes an entry of the timeline: `region 101: "c" to the last key, version 2, … (store 1, store 3)`. */
export function describeMoment({ region, kind, what, stores }: RegionMoment): string {
  return `region ${region}: ${what}${kind === 'state' ? ` (${stores.join(', ')})` : ''}`;
}

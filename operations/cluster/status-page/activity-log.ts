import type { PeerInspection } from '#server/store-process/store-inspection';

export type ActivityKind =
  | 'elected'
  | 'split'
  | 'added replica'
  | 'removed replica'
  | 'killed'
  | 'ended'
  | 'paused'
  | 'resumed'
  | 'started'
  | 'joined'
  | 'left';

/** Something that has happened in the cluster, as the status page shows it. */
export interface Activity {
  /** Later activities have greater ids. */
  readonly id: number;
  /** In milliseconds since 1970. */
  readonly at: number;
  readonly kind: ActivityKind;
  readonly text: string;
}

interface Entry extends Omit<Activity, 'text'> {
  readonly storeId: number;
  /** The affected regions. Empty if the activity concerns the store itself. */
  regions: readonly number[];
}

const MAX_ENTRIES = 100;

/**
 * If the same kind of event happens to several regions within this time, they share one entry of the activity log. The
 * death of one store can cause a hundred elections.
 */
const SAME_ENTRY_MS = 2_000;

/** An entry of the activity log names at most this many regions, and only counts the rest. */
const MAX_NAMED_REGIONS = 8;

/** A log of the recent events in a cluster. */
export class ActivityLog {
  private readonly entries: Entry[] = [];
  private readonly regions = new Map<number, PeerInspection>();
  private lastId = 0;

  /** @param now the time in milliseconds since 1970 */
  constructor(private readonly now: () => number) {}

  /** The recorded activities, oldest first. */
  get activities(): Activity[] {
    return this.entries.map(({ id, at, kind, storeId, regions }) => ({
      id,
      at,
      kind,
      text: describe(kind, storeId, regions),
    }));
  }

  /** Records an event of a store. */
  store(kind: ActivityKind, storeId: number): void {
    this.add(kind, storeId, []);
  }

  /** Records that a store has become the leader of a region, or that a region which it leads has changed. */
  leads(storeId: number, region: PeerInspection): void {
    const { regionId } = region;
    const last = this.regions.get(regionId);
    // Ignore a late message from an old leader.
    if (last !== undefined && last.term > region.term) return;
    this.regions.set(regionId, region);
    if (last === undefined || last.term < region.term) this.add('elected', storeId, [regionId]);
    if (last === undefined) return;
    if (last.version < region.version) this.add('split', storeId, [regionId]);
    for (const id of region.stores) if (!last.stores.includes(id)) this.add('added replica', id, [regionId]);
    for (const id of last.stores) if (!region.stores.includes(id)) this.add('removed replica', id, [regionId]);
  }

  private add(kind: ActivityKind, storeId: number, regions: readonly number[]): void {
    const at = this.now();
    const same = this.entries.findLast(
      (entry) => entry.kind === kind && entry.storeId === storeId && at - entry.at <= SAME_ENTRY_MS,
    );
    if (same !== undefined && regions.length > 0) {
      same.regions = [...new Set([...same.regions, ...regions])].sort((left, right) => left - right);
      return;
    }
    this.entries.push({ id: ++this.lastId, at, kind, storeId, regions });
    if (this.entries.length > MAX_ENTRIES) this.entries.shift();
  }
}

function describe(kind: ActivityKind, storeId: number, regions: readonly number[]): string {
  const named = regions.length > MAX_NAMED_REGIONS ? `${regions.length} regions` : namesOf(regions);
  const start = named.charAt(0).toUpperCase() + named.slice(1);
  const verb = regions.length === 1 ? 'was' : 'were';
  switch (kind) {
    case 'elected':
      return `Store ${storeId} was elected leader of ${named}.`;
    case 'split':
      return `${start} ${verb} split on store ${storeId}.`;
    case 'added replica':
      return `Store ${storeId} gets a replica of ${named}.`;
    case 'removed replica':
      return `Store ${storeId} has no replica of ${named} any more.`;
    case 'killed':
      return `Store ${storeId} was killed.`;
    case 'ended':
      return `The process of store ${storeId} has ended.`;
    case 'paused':
      return `Store ${storeId} was paused.`;
    case 'resumed':
      return `Store ${storeId} was resumed.`;
    case 'started':
      return `Store ${storeId} was restarted.`;
    case 'joined':
      return `Store ${storeId} joined the cluster.`;
    case 'left':
      return `Store ${storeId} has left the cluster.`;
  }
}

function namesOf(regions: readonly number[]): string {
  if (regions.length === 1) return `region ${regions[0]}`;
  return `regions ${regions.slice(0, -1).join(', ')} and ${regions.at(-1)}`;
}

/** Prints what the contracts of several labs show, in the notation of the lessons. */
import type { RegionError } from '#kit/wire/error';
import type { Peer } from '#kit/wire/meta';

/** The position of an entry in a log: `3@2`. */
export function showPosition({ index, term }: { readonly index: number; readonly term: number }): string {
  return `${index}@${term}`;
}

/** `no entries`, `the entry 3@2`, or `the entries 3@2, 4@2`. */
export function nameEntries<Item>(entries: readonly Item[], show: (entries: readonly Item[]) => string): string {
  return entries.length === 0 ? 'no entries' : `the ${entries.length === 1 ? 'entry' : 'entries'} ${show(entries)}`;
}

/** The name of an error: `EpochNotMatch`. An error of `adminRefused` has only a message. */
export function errorName(error: RegionError): string {
  const [field] = Object.entries(error).find(([, value]) => typeof value === 'object') ?? [];
  return field === undefined ? 'adminRefused' : `${field.charAt(0).toUpperCase()}${field.slice(1)}`;
}

export function showNotLeader(leader: Peer | undefined): string {
  return `NotLeader ${leader ? `with peer ${leader.id} on store ${leader.storeId}` : 'without a peer'}`;
}

/** What `class` records about a person of its roster, so that `term` finds them in other assignments. */
import type { Identity, Platform } from '#teach/class/downloads/student';
import { PLATFORM_OF_IDS } from '#teach/gradebook/match-roster';
import type { Person, Roster } from '#teach/gradebook/roster';

export interface RosterEntry extends Identity {
  /** The platform that has given the `id`. */
  readonly platform?: Platform;
  /** All ids and usernames in the roster. */
  readonly ids?: readonly string[];
  /** Present if the roster marks the person as excused in the column of this assignment. */
  readonly isExcused?: true;
}

/** What a roster or a hand-in says about a person. */
export interface PersonFacts extends RosterEntry {
  /** The key of the person's own row in a folder of `class`. */
  readonly key?: string;
}

export function rosterEntry({ name, id, email, login, ids }: Person, { format }: Roster): RosterEntry {
  return { name, id, email, login, ids, platform: PLATFORM_OF_IDS[format] };
}

/** Everything by which the course file can name these people. */
export function namesInCourse(entries: readonly PersonFacts[]): Identity[] {
  return entries.flatMap((entry) => [
    entry,
    ...[...(entry.ids ?? []), ...(entry.key === undefined ? [] : [entry.key])].map((id) => ({ name: entry.name, id })),
  ]);
}

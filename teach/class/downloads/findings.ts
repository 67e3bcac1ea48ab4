/** What the readers of folders find, before the attempts of each student are joined. */
import type { FileAccount } from '#teach/hand-in/hand-in';

import type { Entry } from './entries';
import type { Attempt, Student } from './student';

/** An attempt, and who has made it. */
export interface FoundAttempt extends Omit<Student, 'attempts' | 'notes'> {
  /** Equal for two attempts only if they are certainly by the same student. */
  readonly owner: string;
  readonly attempt: Attempt;
  /** A number that grows with time, from a platform that gives no times. */
  readonly sequence?: number;
  /** What else the download says about the owner. If two attempts differ in it, they may be by two students. */
  readonly label?: string;
  /** Why its place among several attempts is unknown, and what to do. */
  readonly doubtOfOrder?: string;
}

export interface Findings {
  readonly attempts: readonly FoundAttempt[];
  /** The entries that are in no attempt. */
  readonly account: readonly FileAccount[];
}

/** What the reader of one platform finds among the entries of a folder. */
export interface PlatformFindings extends Findings {
  /** The entries that the platform has not made. */
  readonly rest: readonly Entry[];
}

export function joinFindings(all: readonly Findings[]): Findings {
  return { attempts: all.flatMap(({ attempts }) => attempts), account: all.flatMap(({ account }) => account) };
}

/** Groups values by a key, in the order in which the keys first appear. */
export function groupsOf<T>(values: readonly T[], keyOf: (value: T) => string): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const value of values) {
    const key = keyOf(value);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [value]);
    else group.push(value);
  }
  return [...groups.values()];
}

/** The entries that are not among those that a platform has named. */
export function restOf(entries: readonly Entry[], named: readonly { readonly entry: Entry }[]): readonly Entry[] {
  const taken = new Set(named.map(({ entry }) => entry));
  return entries.filter((entry) => !taken.has(entry));
}

/**
 * Students choose the dates of their commits. So a folder of results remembers what each repository contained whenever
 * it was read, which can prove that a commit was not there at its date.
 */
import { type Check, fields, list, optional, text } from '#grader/shapes';
import type { SubmissionOrigin } from '#teach/class/results';
import type { LastChange, RepositorySnapshot, TakeSnapshot } from '#teach/hand-in/hand-in';
import { shortHash } from '#teach/hand-in/repository-snapshot';
import { unlessUnreadable } from '#teach/hand-in/unreadable';
import { time } from '#teach/stored/class-shapes';

/** Its `commits` are only those that no earlier entry of the folder has for this location. */
export interface LoggedSnapshot extends RepositorySnapshot {
  /** When the run began, in ISO 8601. */
  readonly readAt: string;
  /** Missing if it comes from another folder. */
  readonly owner?: Owner;
}

/** The row for which a repository was read, and its address in that row. */
interface Owner {
  readonly key: string;
  readonly address: string;
}

export const LOGGED_SNAPSHOT: Check = fields<LoggedSnapshot>({
  location: text,
  completeAt: time,
  shallowUntil: optional(text),
  commits: list(text),
  readAt: time,
  owner: optional(fields({ key: text, address: text })),
});

/** A commit arrived between these times, in milliseconds since 1970. Both are after its date. */
export interface Arrival {
  readonly missingAt: number;
  readonly foundAt: number;
}

/** @returns `undefined` if nothing contradicts the commit's date */
export type FindArrival = (change: LastChange) => Arrival | undefined;

export class RepositoryLog {
  private readonly own: LoggedSnapshot[];

  /** @param others the entries of other folders */
  constructor(
    own: readonly LoggedSnapshot[] = [],
    private readonly others: readonly LoggedSnapshot[] = [],
  ) {
    this.own = [...own];
  }

  /** What to store. It includes what other folders know about the same repositories, so that a doubt stays. */
  get entries(): readonly LoggedSnapshot[] {
    const nameOf = ({ location, readAt }: LoggedSnapshot): string => `${readAt} ${location}`;
    const [locations, known] = [new Set(this.own.map(({ location }) => location)), new Set(this.own.map(nameOf))];
    const adopted = this.others.filter((each) => locations.has(each.location) && !known.has(nameOf(each)));
    return [...adopted.map((each) => ({ ...each, owner: undefined })), ...this.own];
  }

  /** Adds a repository, unless this run has already done so. If git cannot list its commits, it proves nothing. */
  async add(owner: Owner, readAt: string, takeSnapshot: TakeSnapshot): Promise<void> {
    if (this.lastOf(owner)?.readAt === readAt) return;
    const snapshot = await unlessUnreadable(takeSnapshot(readAt));
    if (snapshot === undefined) return;
    const earlier = this.own.filter(({ location }) => location === snapshot.location);
    const known = new Set(earlier.flatMap(({ commits }) => commits));
    this.own.push({ ...snapshot, commits: snapshot.commits.filter((id) => !known.has(id)), readAt, owner });
  }

  arrivalsIn({ key, repository }: SubmissionOrigin): FindArrival {
    const location = repository && this.lastOf({ key, address: repository.address })?.location;
    const snapshots = [...this.own, ...this.others].filter((each) => each.location === location);
    snapshots.sort((one, other) => Date.parse(one.readAt) - Date.parse(other.readAt));
    return (change) => findArrival(change, snapshots);
  }

  private lastOf({ key, address }: Owner): LoggedSnapshot | undefined {
    return this.own.findLast(({ owner }) => owner?.key === key && owner.address === address);
  }
}

/** @param snapshots of one repository, the oldest first */
function findArrival(change: LastChange, snapshots: readonly LoggedSnapshot[]): Arrival | undefined {
  const dated = Date.parse(change.time);
  const first = snapshots.find(({ commits }) => commits.includes(shortHash(change.commit)));
  const foundAt = first === undefined ? Infinity : Date.parse(first.readAt);
  const lacking = snapshots.filter(
    ({ readAt, shallowUntil }) =>
      Date.parse(readAt) < foundAt && (shallowUntil === undefined || Date.parse(shallowUntil) <= dated),
  );
  const missingAt = Math.max(...lacking.map(({ completeAt }) => Date.parse(completeAt)));
  return missingAt > dated ? { missingAt, foundAt } : undefined;
}

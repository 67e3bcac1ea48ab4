/** What a repository contains when it is read. A later run can tell from this that a commit was not there yet. */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { addressKey, isRepositoryAddress } from './git-addresses';
import type { RepositoryPlace, RepositorySnapshot } from './hand-in';
import type { GitRepository } from './repository';

/** 48 bits are too many for a coincidence among the commits of one repository. */
export function shortHash(commit: string): string {
  return commit.slice(0, 12);
}

function locationOf({ address, folder, origin }: RepositoryPlace): string {
  const source = origin ?? folder ?? address;
  return addressKey(isRepositoryAddress(source) ? source : resolve(folder!, '..', source));
}

/**
 * @param readAt a time before the repository was opened, in ISO 8601
 * @throws Unreadable
 */
export async function takeSnapshot(
  git: GitRepository,
  place: RepositoryPlace,
  readAt: string,
): Promise<RepositorySnapshot> {
  // A clone on disk may be stale, so it says nothing about the time after its last fetch.
  const fetched = place.origin === undefined ? Infinity : lastFetch(place.folder!);
  return {
    location: locationOf(place),
    completeAt: new Date(Math.min(fetched, Date.parse(readAt))).toISOString(),
    shallowUntil: await git.shallowUntil(),
    commits: (await git.allCommits()).map(shortHash),
  };
}

/** Each fetch writes `FETCH_HEAD`, and a failed one empties it. The clone itself writes the other files. */
function lastFetch(folder: string): number {
  const statusOf = (name: string) => statSync(join(folder, name), { throwIfNoEntry: false });
  const fetchHead = statusOf('FETCH_HEAD');
  if (fetchHead !== undefined && fetchHead.size > 0) return fetchHead.mtimeMs;
  return Math.min(...['config', 'HEAD', 'packed-refs'].map((name) => statusOf(name)?.mtimeMs ?? Infinity));
}

/** Which releases exist, and where the programs of the latest one are recorded. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { ReleaseArchive } from '#harness/testing/released-files';

/** The names and the programs of the latest release. Its reference solution is in the folder `solution`. */
export const PROGRAMS = new ReleaseArchive(join(PROJECT_ROOT, 'tests/releases/programs.tar.gz'));

/** The abbreviated commit of each release by its name, the oldest first. They come from the table in `README.md`. */
export function releaseCommits(): ReadonlyMap<string, string> {
  const page = readFileSync(join(__dirname, 'README.md'), 'utf8');
  const rows = page.matchAll(/^\| (?:the|version) (\S+)[^|]*\| `([\da-f]{7,})` \|/gm);
  return new Map(Array.from(rows, ([, name, commit]) => [name!, commit!]));
}

/** Writes the files of a commit into `folder`, which must exist. */
export function unpackCommit(commit: string, folder: string): void {
  const input = execFileSync('git', ['archive', commit], { cwd: PROJECT_ROOT, maxBuffer: Infinity });
  execFileSync('tar', ['-x', '-C', folder], { input });
}

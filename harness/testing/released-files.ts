/**
 * The files that `npm run record:release` has recorded, with one folder per release.
 *
 * Most files do not change between releases, so each content is stored only once, in the first release that had it. A
 * release lists its other files in `copies.json`, each with the stored file that has the same bytes:
 * `"course/roster.csv": "0.4.0/course/roster.csv"`. The folder of a release is therefore incomplete. Read it through
 * this module. All paths in a release have slashes.
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { assert } from '#kit/assert';
import { listNames, treeFiles } from '#server/system/list-files';

const COPIES_FILE = 'copies.json';

export class ReleasedFiles {
  constructor(readonly root: string) {}

  /** The names of the releases, the oldest first. */
  releases(): string[] {
    return listNames(this.root).sort(compareReleases);
  }

  /** The releases that have this file or folder, the oldest first. */
  releasesWith(path: string): string[] {
    return this.releases().filter((release) => this.has(release, path));
  }

  /** The files that are stored, as paths below `root`. */
  stored(): string[] {
    return this.releases().flatMap((release) => this.storedIn(release).map((path) => `${release}/${path}`));
  }

  /** The files of a release that are stored elsewhere, each with the path of the stored file below `root`. */
  copies(release: string): Record<string, string> {
    const file = join(this.root, release, COPIES_FILE);
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>) : {};
  }

  /** The sorted paths of all files of a release. */
  list(release: string): string[] {
    return [...this.storedIn(release), ...Object.keys(this.copies(release))].sort();
  }

  /** Whether a release has this file or folder. */
  has(release: string, path: string): boolean {
    return this.list(release).some((file) => file === path || file.startsWith(`${path}/`));
  }

  /** The absolute path from which a file of a release can be read. It may have another name. */
  locate(release: string, path: string): string {
    return join(this.root, this.copies(release)[path] ?? `${release}/${path}`);
  }

  /**
   * Writes the files of a release into `target`, and returns `target`.
   * @param folder restores only the content of this folder of the release
   */
  restore(release: string, target: string, folder?: string): string {
    const prefix = folder === undefined ? '' : `${folder}/`;
    const paths = this.list(release).filter((path) => path.startsWith(prefix));
    assert(paths.length > 0, `there are no released files in ${release}/${prefix}`);
    for (const path of paths) copyFile(this.locate(release, path), join(target, path.slice(prefix.length)));
    return target;
  }

  /** Adds the files and folders in `source` to a release, except for those that the release has already. */
  add(release: string, source: string): void {
    const known = new Set(this.list(release).map(topName));
    const added = allFiles(source).filter((path) => !known.has(topName(path)));
    const storedByContent = new Map(this.stored().map((path) => [contentOf(join(this.root, path)), path]));
    const copies = this.copies(release);
    for (const path of added) {
      const content = contentOf(join(source, path));
      const stored = storedByContent.get(content);
      if (stored === undefined) {
        copyFile(join(source, path), join(this.root, release, path));
        storedByContent.set(content, `${release}/${path}`);
      } else {
        copies[path] = stored;
      }
    }
    mkdirSync(join(this.root, release), { recursive: true });
    const sortedPaths = Object.keys(copies).sort();
    writeFileSync(join(this.root, release, COPIES_FILE), `${JSON.stringify(copies, sortedPaths, 2)}\n`);
  }

  private storedIn(release: string): string[] {
    return allFiles(join(this.root, release)).filter((path) => path !== COPIES_FILE);
  }
}

export const RELEASED_FILES = new ReleasedFiles(join(__dirname, '../../tests/releases/fixtures'));

/** Orders releases by age: `first`, `second`, and then the versions. As text, 0.10.0 would come before 0.9.0. */
function compareReleases(left: string, right: string): number {
  const isVersion = (release: string): boolean => /^\d/.test(release);
  return Number(isVersion(left)) - Number(isVersion(right)) || left.localeCompare(right, 'en', { numeric: true });
}

/** Hidden files count too, because `class` and `exam` keep their state in them. */
function allFiles(folder: string): string[] {
  return treeFiles(folder, '.', { isSkipped: () => false });
}

function topName(path: string): string {
  return path.split('/')[0]!;
}

function contentOf(file: string): string {
  return readFileSync(file, 'base64');
}

function copyFile(source: string, target: string): void {
  mkdirSync(dirname(target), { recursive: true });
  copyFileSync(source, target);
}

/**
 * The files that `npm run record:release` has recorded, in `.tar.gz` archives. Each archive is complete by itself.
 * All paths in an archive have slashes.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

import { createSync, entriesSync } from 'tar';

import { assert } from '#kit/assert';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { listNames, treeFiles } from '#server/system/list-files';

const ENDING = '.tar.gz';

/** The time of every file in an archive, so that the same files give the same archive. */
const MODIFIED_AT = new Date('2000-01-01T00:00:00Z');

interface ArchivedFile {
  readonly bytes: Buffer;
  readonly mode: number;
}

/** One archive. It is read into memory when it is first needed. */
export class ReleaseArchive {
  private cachedFiles: ReadonlyMap<string, ArchivedFile> | undefined;

  constructor(readonly file: string) {}

  /** The sorted paths of all files. */
  list(): string[] {
    return [...this.files().keys()].sort();
  }

  /** Whether the archive has this file or folder. */
  has(path: string): boolean {
    return this.list().some((file) => file === path || file.startsWith(`${path}/`));
  }

  readText(path: string): string {
    const file = this.files().get(path);
    assert(file !== undefined, `there is no ${path} in ${this.file}`);
    return file.bytes.toString('utf8');
  }

  /**
   * Writes the files into `target`, and returns `target`.
   * @param folder restores only the content of this folder of the archive
   */
  restore(target: string, folder?: string): string {
    const prefix = folder === undefined ? '' : `${folder}/`;
    const files = [...this.files()].filter(([path]) => path.startsWith(prefix));
    assert(files.length > 0, `there are no files in ${this.file}/${prefix}`);
    for (const [path, { bytes, mode }] of files) {
      const file = join(target, path.slice(prefix.length));
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, bytes, { mode });
    }
    return target;
  }

  /**
   * Like `restore`, into a temporary folder that is removed after the tests. Call it at the top of a test file or of a
   * `describe`, because jest accepts no hook inside a test.
   */
  restoreForTests(folder?: string): string {
    const target = makeTemporaryFolder('typekv-released-');
    afterAll(() => discardFiles(target));
    return this.restore(target, folder);
  }

  /** Replaces the archive with one of the files in the folder `source`. */
  write(source: string): void {
    // Hidden files count too, because `class` and `exam` keep their state in them.
    const paths = treeFiles(source, '.', { isSkipped: () => false });
    createSync(
      {
        file: this.file,
        cwd: source,
        gzip: { level: 9 },
        portable: true,
        strict: true,
        mtime: MODIFIED_AT,
        // Like git, keep only the executable bit, because the others depend on the umask.
        onWriteEntry: (entry) => void (entry.mode = entry.mode! & 0o100 ? 0o755 : 0o644),
      },
      // A path that begins with `@` would name another archive.
      paths.map((path) => path.replace(/^@/, './@')),
    );
    this.cachedFiles = undefined;
  }

  private files(): ReadonlyMap<string, ArchivedFile> {
    return (this.cachedFiles ??= readArchive(this.file));
  }
}

/** A folder with the stored data of releases, in one archive per release. */
export class ReleasedFiles {
  private readonly archives = new Map<string, ReleaseArchive>();

  constructor(private readonly root: string) {}

  /** The names of the releases, the oldest first. */
  releases(): string[] {
    const archives = listNames(this.root).filter((name) => name.endsWith(ENDING));
    return archives.map((name) => name.slice(0, -ENDING.length)).sort(compareReleases);
  }

  /** The releases that have this file or folder, the oldest first. */
  releasesWith(path: string): string[] {
    return this.releases().filter((release) => this.of(release).has(path));
  }

  of(release: string): ReleaseArchive {
    const archive = this.archives.get(release) ?? new ReleaseArchive(join(this.root, `${release}${ENDING}`));
    this.archives.set(release, archive);
    return archive;
  }

  /** Adds the files and folders in `source` to a release, except for those that the release has already. */
  add(release: string, source: string): void {
    const archive = this.of(release);
    if (!existsSync(archive.file)) return archive.write(source);
    const added = listNames(source).filter((name) => !archive.has(name));
    if (added.length === 0) return;
    const merged = makeTemporaryFolder('typekv-released-');
    try {
      archive.restore(merged);
      for (const name of added) cpSync(join(source, name), join(merged, name), { recursive: true });
      archive.write(merged);
    } finally {
      discardFiles(merged);
    }
  }
}

export const RELEASED_FILES = new ReleasedFiles(join(__dirname, '../../tests/releases/fixtures'));

function readArchive(file: string): Map<string, ArchivedFile> {
  const files = new Map<string, ArchivedFile>();
  for (const entry of entriesSync(readFileSync(file), { file, strict: true })) {
    if (entry.type === 'Directory') continue;
    assert(entry.type === 'File', `${entry.path} in ${file} is not a plain file`);
    files.set(posix.normalize(entry.path), { bytes: Buffer.from(entry.arrayBuffer()), mode: entry.mode! });
  }
  return files;
}

/** Orders releases by age: `first`, `second`, and then the versions. As text, 0.10.0 would come before 0.9.0. */
function compareReleases(left: string, right: string): number {
  const isVersion = (release: string): boolean => /^\d/.test(release);
  return Number(isVersion(left)) - Number(isVersion(right)) || left.localeCompare(right, 'en', { numeric: true });
}

/**
 * Tells whether the site of a checkout must be built again. Skipping the build is safe because the site depends only on
 * the options, the checkout's files and the installed packages. The stamp has the path and size of each of these files
 * and of each file of the site, and the time of its last change, which no program can set.
 */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { readCache, writeCache } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';
import { listEntries } from '#server/system/list-files';

import { filesOfSite } from './write-site';

/** The folders whose files a page can show or run. The files at the top of the checkout count, too. */
const SOURCES = [
  ...['kit', 'labs', 'reference', 'releases', 'cluster', 'server', 'sql', 'harness', 'grader', 'cli', 'browser'],
  ...['docs', 'tools', 'teach', 'tests', '.ci', '.devcontainer', '.github', '.vscode'],
];

/** npm writes this file whenever it changes the installed packages. */
const INSTALLED_PACKAGES = join('node_modules', '.package-lock.json');

export class SiteStamp {
  /** Taken before the build, so that an edit during the build is noticed the next time. */
  private readonly sources: string;
  private readonly file: string;

  /** @param options all else that changes the site */
  constructor(
    private readonly output: string,
    options: object,
    root = PROJECT_ROOT,
  ) {
    const files = [...sourceFiles(root), resolve(root, INSTALLED_PACKAGES)];
    this.sources = hash([JSON.stringify(options), ...files.map(describe)]);
    this.file = hash([resolve(output)]);
  }

  /** Whether `output` has the site that these sources give, with no file changed or missing. */
  isCurrent(): boolean {
    return readCache('site', this.file).toString() === this.stamp();
  }

  /** Call it after the site was written. */
  save(): void {
    writeCache('site', this.file, this.stamp());
  }

  private stamp(): string {
    return hash([this.sources, ...filesOfSite(this.output).map((path) => describe(resolve(this.output, path)))]);
  }
}

function sourceFiles(root: string): string[] {
  const files: string[] = [];
  // The option `recursive` and `join` would take a fifth of the time of a command that finds no change.
  const visit = (folder: string, isTop: boolean): void => {
    for (const entry of listEntries(folder)) {
      const path = `${folder}/${entry.name}`;
      if (isTop ? SOURCES.includes(entry.name) : entry.isDirectory()) visit(path, false);
      else if (!entry.isDirectory()) files.push(path);
    }
  };
  visit(resolve(root), true);
  return files.sort();
}

function describe(file: string): string {
  const { size, mtimeMs, ctimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return `${file} ${size} ${mtimeMs} ${ctimeMs}`;
}

function hash(lines: readonly string[]): string {
  return createHash('sha256').update(lines.join('\n')).digest('hex');
}

/**
 * Tells whether the site of a checkout must be built again. Skipping the build is safe because the site depends only on
 * the options, the checkout's files and the installed packages. A page can show any file, so all of them count.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { BuildInputs } from '#harness/typescript/build-inputs';
import { decodeText } from '#kit/decode-text';
import { listEntries, treeFiles } from '#server/system/list-files';

import { MANIFEST, REDIRECT, filesOfSite } from './write-site';

export class SiteStamp {
  private readonly inputs: BuildInputs<true>;
  private readonly wasCurrent: boolean;

  /** @param options all else that changes the site */
  constructor(
    private readonly output: string,
    options: object,
    root = PROJECT_ROOT,
  ) {
    const written = new Set([MANIFEST, REDIRECT, ...filesOfSite(output)].map((path) => resolve(output, path)));
    const sources = sourceFiles(root).filter((file) => !written.has(file));
    const name = `site-${createHash('sha256').update(resolve(output)).digest('hex')}`;
    this.inputs = new BuildInputs(root, name, [options, sources]);
    this.wasCurrent = this.inputs.load() === true;
    // Add them before the build, so that an edit during the build is noticed the next time.
    for (const file of sources) this.inputs.add(file);
  }

  /** Whether `output` has the site that these sources give, with no file changed or missing. */
  isCurrent(): boolean {
    return this.wasCurrent;
  }

  /** Call it after the site was written. */
  save(): void {
    for (const path of filesOfSite(this.output)) this.inputs.add(resolve(this.output, path));
    this.inputs.save(true);
  }
}

/** All files of the checkout, except for the top folders that `.gitignore` names: programs write those. */
export function sourceFiles(root: string): string[] {
  const gitignore = join(root, '.gitignore');
  const ignored = existsSync(gitignore) ? decodeText(readFileSync(gitignore)).replaceAll('/', '').split('\n') : [];
  const options = { isSkipped: (name: string) => name === 'node_modules', skipsUnreadable: true };
  return listEntries(root)
    .filter(({ name }) => name !== '.git' && !ignored.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? treeFiles(root, entry.name, options) : entry.name))
    .map((path) => root + sep + path.replaceAll('/', sep));
}

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { type BuildOptions, buildSite } from './build-site';
import type { Highlighter } from './markdown';

/** A highlighter that does nothing: shiki cannot be loaded within jest, and the tests do not check colours. */
export const PLAIN: Highlighter = () => undefined;

/** A small project in a temporary folder, for tests of the site generator. */
export class SmallProject {
  readonly root = mkdtempSync(join(tmpdir(), 'typekv-docs-'));
  readonly output = join(this.root, 'site');

  /** @param files the texts of the files, by path */
  constructor(files: Readonly<Record<string, string>>) {
    for (const [path, text] of Object.entries(files)) this.write(path, text);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  /** @param files the files in the navigation, in order */
  build(files: readonly string[], output = this.output, options: Partial<BuildOptions> = {}): Promise<number> {
    return buildSite({ output, root: this.root, navigation: [{ title: 'All', files }], highlight: PLAIN, ...options });
  }

  remove(): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}

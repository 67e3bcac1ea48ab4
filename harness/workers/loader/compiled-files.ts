import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { readCacheFile, writeCacheFile } from '#harness/typescript/cache-file';
import type { TextStore } from '#harness/workers/loader/source-cache';
import { decodeText } from '#kit/decode-text';

const FOLDER = join(__dirname, '..', '..', '..', '.cache', 'solution-code');

/**
 * The files that the cached values depend on, apart from the sources: the compiler packages, and our code that calls
 * them.
 */
const MAKERS = [
  ...['@swc/core', 'acorn', 'eslint-scope', 'typescript'].map((name) => require.resolve(`${name}/package.json`)),
  ...['javascript.ts', 'dependencies.ts', 'findings.ts', 'transpile.ts', 'shared/module-state.ts'].map((name) =>
    join(__dirname, name),
  ),
];

/** Stores cached texts as files in `.cache/solution-code`. */
export class CompiledFiles implements TextStore {
  /** A hash that is written at both ends of each file, to detect outdated and incomplete files. */
  private readonly mark = createHash('sha256')
    .update(MAKERS.map((path) => decodeText(readFileSync(path))).join('\n'))
    .digest('hex');

  read(name: string): string | undefined {
    const content = readCacheFile(join(FOLDER, name)).toString();
    const { mark } = this;
    return content.startsWith(mark) && content.endsWith(mark) ? content.slice(mark.length, -mark.length) : undefined;
  }

  /** Stores a text, or does nothing if the checkout is not writable. */
  write(name: string, text: string): void {
    writeCacheFile(join(FOLDER, name), this.mark + text + this.mark);
  }
}

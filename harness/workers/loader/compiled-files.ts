import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { readCacheFile, readKeyedText, writeKeyedText } from '#harness/typescript/cache-file';
import type { TextStore } from '#harness/workers/loader/source-cache';
import { treeFiles } from '#server/system/list-files';
import { PRIVATE_FILE_MODE } from '#server/system/private-files';

const ROOT = join(__dirname, '..', '..', '..');
const FOLDER = join(ROOT, '.cache', 'solution-code');

/** Hashes all that the cached values depend on, apart from the sources: the loader's code and the packages. */
function hashOfMakers(loader: string): string {
  const code = treeFiles(loader).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const packages = ['package.json', 'node_modules/.package-lock.json'];
  const hash = createHash('sha256');
  for (const file of [...code.map((name) => join(loader, name)), ...packages.map((name) => join(ROOT, name))])
    hash.update(readCacheFile(file));
  return hash.digest('hex');
}

/** Stores cached texts as files in `.cache/solution-code`. */
export class CompiledFiles implements TextStore {
  private readonly key: string;

  /** @param loader the folder of the code that makes the values */
  constructor(loader = __dirname) {
    this.key = hashOfMakers(loader);
  }

  read(name: string): string | undefined {
    return readKeyedText(join(FOLDER, name), this.key);
  }

  /** Stores a text, or does nothing if the checkout is not writable. It is private, because it has a solution. */
  write(name: string, text: string): void {
    writeKeyedText(join(FOLDER, name), this.key, text, PRIVATE_FILE_MODE);
  }
}

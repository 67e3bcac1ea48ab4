import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { replaceFile } from '#server/system/files';

/** The folders with the sources of the programs that run in a browser, and of the code that builds them. */
const SOURCES = ['browser', 'cli/debug', 'cluster', 'grader', 'harness', 'kit', 'releases', 'server', 'sql'];

/**
 * Builds scripts at first use, which takes a few seconds. They are cached in `.cache/NAME` under a hash of their
 * sources.
 */
export async function cachedPrograms<Programs>(name: string, build: () => Promise<Programs>): Promise<Programs> {
  const folder = cacheFolder(name);
  const file = join(folder, `${sourceHash()}.json`);
  try {
    return JSON.parse(decodeText(readFileSync(file))) as Programs;
  } catch {
    const programs = await build();
    // Write to a temporary name and rename, so that another process never reads an incomplete file.
    const unfinished = join(folder, unfinishedName('programs.json'));
    writeFileSync(unfinished, JSON.stringify(programs));
    replaceFile(unfinished, file);
    return programs;
  }
}

function sourceHash(): string {
  const hash = createHash('sha256').update(readFileSync(join(PROJECT_ROOT, 'package-lock.json')));
  for (const folder of SOURCES) {
    for (const name of readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: 'utf8' }).sort()) {
      if (/\.(?:ts|json)$/.test(name) && !name.endsWith('.test.ts'))
        hash.update(`${folder}/${name}\n`).update(readFileSync(join(PROJECT_ROOT, folder, name)));
    }
  }
  return hash.digest('hex').slice(0, 16);
}

import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { replaceFile } from '#server/system/files';
import type { DebuggerPrograms } from '#cli/checkout';
import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

import { bundle } from './bundle';

/** The folders with the sources of the debugger's page and worker. */
const SOURCES = ['browser', 'cli/debug', 'cluster', 'grader', 'harness', 'kit', 'releases', 'server', 'sql'];

/**
 * The scripts of the debugger. They are built at first use, which takes a few seconds, and are cached in `.cache/`
 * under a hash of their sources.
 */
export async function debuggerPrograms(): Promise<DebuggerPrograms> {
  const folder = cacheFolder('debugger');
  const file = join(folder, `${sourceHash()}.json`);
  try {
    return JSON.parse(decodeText(readFileSync(file))) as DebuggerPrograms;
  } catch {
    const { page, worker } = await buildPrograms();
    // Write to a temporary name and rename, so that another process never reads an incomplete file.
    const unfinished = join(folder, unfinishedName('programs.json'));
    writeFileSync(unfinished, JSON.stringify({ page, worker }));
    replaceFile(unfinished, file);
    return { page, worker };
  }
}

async function buildPrograms(): Promise<DebuggerPrograms> {
  const [page, worker] = await Promise.all([
    bundle('browser/debugger/page/main.ts'),
    bundle('browser/debugger/worker/worker.ts'),
  ]);
  return { page, worker };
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

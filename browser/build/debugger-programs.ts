import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { replaceFile } from '#server/system/files';
import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

import type * as BundleFile from './bundle';

/** The folders with the sources of both programs. */
const SOURCES = ['browser', 'cluster', 'grader', 'harness', 'kit', 'releases', 'server', 'sql'];

export interface DebuggerPrograms {
  readonly page: string;
  readonly worker: string;
}

/** The files of the npm package that have the programs. */
export const BUILT = { page: 'debugger-page.js', worker: 'debugger-worker.js' } as const;

/**
 * The scripts of the debugger. They are built at first use, in a few seconds, and kept in `.cache/` under a hash of
 * their sources. The npm package has them built.
 */
export async function debuggerPrograms(): Promise<DebuggerPrograms> {
  if (IS_INSTALLED) return { page: built(BUILT.page), worker: built(BUILT.worker) };
  const folder = cacheFolder('debugger');
  const file = join(folder, `${sourceHash()}.json`);
  try {
    return JSON.parse(decodeText(readFileSync(file))) as DebuggerPrograms;
  } catch {
    const { page, worker } = await buildPrograms();
    // Under another name first, so that another process never reads an incomplete file.
    const unfinished = join(folder, unfinishedName('programs.json'));
    writeFileSync(unfinished, JSON.stringify({ page, worker }));
    replaceFile(unfinished, file);
    return { page, worker };
  }
}

async function buildPrograms(): Promise<DebuggerPrograms> {
  // Loaded here, because the npm package is without it.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { bundle } = require('./bundle') as typeof BundleFile;
  const [page, worker] = await Promise.all([
    bundle('browser/debugger/page/main.ts'),
    bundle('browser/debugger/worker/worker.ts'),
  ]);
  return { page, worker };
}

function built(name: string): string {
  return decodeText(readFileSync(join(PROJECT_ROOT, 'dist', name)));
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

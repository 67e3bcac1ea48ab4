import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type * as Esbuild from 'esbuild';

import { decodeText } from '#kit/decode-text';
import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { readCache, writeCache } from '#grader/cache-folder';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { treeFiles } from '#server/system/list-files';

/** The script of a page, in several source files. */
export interface PageScript {
  /** The folder in `.cache/` for the bundle. */
  readonly name: string;
  readonly entryPoint: string;
  /** The folders of the source files, excluding npm packages. */
  readonly sources: readonly string[];
}

const REPORT_PAGE: PageScript = {
  name: 'report-page',
  entryPoint: BUNDLE_OPTIONS.entryPoints[0],
  sources: ['browser/report', 'harness/look', 'harness/report', 'harness/story', 'harness/trace'],
};

/**
 * Returns the bundled script of a page, by default of the report page. The bundle is built on first use (0.1 to 0.2 s),
 * and cached in `.cache/` under a hash of its sources. The npm package ships it prebuilt.
 * @throws if esbuild is not installed
 */
export function htmlBundle(script = REPORT_PAGE): string {
  if (IS_INSTALLED) return decodeText(readFileSync(join(PROJECT_ROOT, 'dist', `${script.name}.js`)));
  const name = `${sourceHash(script)}.js`;
  return decodeText(readCache(script.name, name)) || build(script, name);
}

function build({ entryPoint, name: folder }: PageScript, name: string): string {
  // Loaded here, because it is rarely needed and takes time.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { buildSync } = require('esbuild') as typeof Esbuild;
  const { outputFiles } = buildSync({
    ...BUNDLE_OPTIONS,
    absWorkingDir: PROJECT_ROOT,
    entryPoints: [entryPoint],
    write: false,
  });
  const bundle = outputFiles[0]!.text;
  writeCache(folder, name, bundle);
  return bundle;
}

/** Hashes the names and contents of the sources, and the versions of the packages. */
function sourceHash({ sources }: PageScript): string {
  const hash = createHash('sha256').update(readFileSync(join(PROJECT_ROOT, 'package-lock.json')));
  for (const folder of sources) {
    for (const name of treeFiles(join(PROJECT_ROOT, folder))) {
      if (name.endsWith('.ts') && !name.endsWith('.test.ts'))
        hash.update(`${folder}/${name}\n`).update(readFileSync(join(PROJECT_ROOT, folder, name)));
    }
  }
  return hash.digest('hex').slice(0, 16);
}

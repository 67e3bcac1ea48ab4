import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SUITE_FOLDERS } from '#grader/catalogue/course-part';
import { isPageModule } from '#grader/catalogue/page-modules';
import { PART_MODULES } from '#grader/catalogue/part-exports';
import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { withLicences } from '#grader/output/licence-notices';
import { PROJECT_ROOT } from '#grader/root';
import { type BundleOptions, cachedBundles } from '#harness/typescript/cached-bundles';
import { treeFiles } from '#server/system/list-files';
import { HOST_FILES, NODE_MODULES } from './host-files';

/** Bundles an entry point, such as `browser/worker/worker.ts`, into one script for a browser. */
export async function bundle(entryPoint: string): Promise<string> {
  return (await bundleAll([entryPoint]))[0]!;
}

/** Like `bundle` for each entry point, but faster if they have many files in common. */
export async function bundleAll(entryPoints: readonly string[]): Promise<string[]> {
  const replaced: Record<string, string> = {
    'grader/worker/shared-modules.ts': sharedModules(PROJECT_ROOT),
    'grader/catalogue/part-modules.ts': partModules(PROJECT_ROOT),
  };
  for (const [file, counterpart] of Object.entries(HOST_FILES))
    replaced[`${file}.ts`] = `export * from './${counterpart}.ts';`;
  const bundles = await cachedBundles(PROJECT_ROOT, OPTIONS, entryPoints, replaced);
  return bundles.map(({ code, inputs }) => withLicences(code, inputs));
}

const OPTIONS: BundleOptions = {
  bundle: true,
  format: 'iife',
  platform: 'browser',
  target: 'es2022',
  conditions: ['reference'],
  minifyWhitespace: true,
  minifySyntax: true,
  // Keep the names of classes and functions, because they appear in messages.
  minifyIdentifiers: false,
  banner: { js: '"use strict";' },
  alias: NODE_MODULES,
  inject: ['browser/host/process.ts'],
  define: { global: 'globalThis' },
};

/** The packages that the given code imports. */
const SHARED_PACKAGES = ['@bufbuild/protobuf/wire', '@noble/hashes/legacy.js'];

/**
 * Generates the browser's version of `grader/worker/shared-modules.ts`: a static table of all modules that stores
 * share. A bundle cannot load a module by a name that is known only at run time.
 */
function sharedModules(root: string): string {
  const files = treeFiles(join(root, 'kit'));
  const kit = files
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `#kit/${file.slice(0, -3)}`)
    .filter(isPageModule);
  const rows = [...kit, ...SHARED_PACKAGES].map((name) => `  '${name}': () => require('${name}'),`);
  return [
    'const modules = {',
    ...rows,
    '};',
    'export function loadShared(name) {',
    "  if (!(name in modules)) throw new Error('There is no module ' + name);",
    '  return modules[name]();',
    '}',
  ].join('\n');
}

/**
 * Generates the browser's version of `grader/catalogue/part-modules.ts`. A pattern in `require` would be shorter, but
 * esbuild would also bundle the files with these names in all folders below, such as those of other solutions.
 */
function partModules(root: string): string {
  const rows = SUITE_FOLDERS.flatMap((folder) => PART_MODULES.map((name) => `${folder}/${name}`))
    .filter((path) => existsSync(join(root, PARTS_FOLDER, path)))
    .map((path) => `  '${path}': () => require('./${PARTS_FOLDER}/${path}'),`);
  return [
    'const modules = {',
    ...rows,
    '};',
    "export const loadPartModule = (folder, name) => modules[folder + '/' + name]?.();",
  ].join('\n');
}

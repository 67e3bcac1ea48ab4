import { basename, join, relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { PROJECT_ROOT } from '#grader/root';
import { treeFiles } from '#server/system/list-files';
import { type BundleKind, cachedBundles } from './cached-bundles';
import { HOST_FILES, NODE_MODULES } from './host-files';

/** Bundles an entry point, such as `browser/worker/worker.ts`, into one script for a browser. */
export async function bundle(entryPoint: string): Promise<string> {
  return (await bundleAll([entryPoint]))[0]!;
}

/** Like `bundle` for each entry point, but faster if they have many files in common. */
export function bundleAll(entryPoints: readonly string[]): Promise<string[]> {
  return cachedBundles(WITH_BROWSER_HOST, entryPoints);
}

const browserHost: Plugin = {
  name: 'browser host',
  setup({ onLoad }) {
    // Each file that matches the filter costs a round trip from esbuild's process to this one.
    const names = ['shared-modules', ...Object.keys(HOST_FILES)].map((file) => basename(file));
    onLoad({ filter: new RegExp(`(?:${names.join('|')})\\.ts$`) }, ({ path }) => {
      const file = relative(PROJECT_ROOT, path).split(sep).join('/').slice(0, -3);
      if (file === 'grader/worker/shared-modules')
        return { contents: sharedModules(PROJECT_ROOT), loader: 'js', resolveDir: PROJECT_ROOT };
      const counterpart = HOST_FILES[file];
      if (counterpart === undefined) return undefined;
      return {
        contents: `export * from ${JSON.stringify(`${join(PROJECT_ROOT, counterpart)}.ts`)};`,
        loader: 'ts',
        resolveDir: PROJECT_ROOT,
      };
    });
  },
};

const WITH_BROWSER_HOST: BundleKind = {
  options: {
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
    plugins: [browserHost],
  },
  code: [__filename, join(__dirname, 'host-files.ts')],
  searched: ['kit', 'grader/suites'],
};

/** The files of kit that need Node, and cannot run in a browser. */
const NODE_ONLY =
  /^(?:engines\/(?:level|conformance(?:\.ts|\/lifecycle|\/model)|make-folder)|make-folder|.*\.test\.ts$)/;

/** The packages that the given code imports. */
const SHARED_PACKAGES = ['@bufbuild/protobuf/wire', '@noble/hashes/legacy', 're2js'];

/**
 * Generates the browser's version of `grader/worker/shared-modules.ts`: a static table of all modules that stores
 * share. A bundle cannot load a module by a name that is known only at run time.
 */
function sharedModules(root: string): string {
  const files = treeFiles(join(root, 'kit'));
  const kit = files
    .filter((file) => file.endsWith('.ts') && !NODE_ONLY.test(file))
    .map((file) => `#kit/${file.slice(0, -3)}`);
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

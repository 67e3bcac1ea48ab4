import { join, relative, sep } from 'node:path';

import { type Plugin, build } from 'esbuild';

import { PROJECT_ROOT } from '#grader/root';

import { HOST_FILES, NODE_MODULES } from './host-files';
import { sharedModules } from './shared-modules';

/** Bundles an entry point, such as `browser/worker/worker.ts`, into one script for a browser. */
export async function bundle(entryPoint: string): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: PROJECT_ROOT,
    entryPoints: [entryPoint],
    bundle: true,
    write: false,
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
    logLevel: 'silent',
    plugins: [browserHost],
  });
  return outputFiles[0]!.text;
}

const browserHost: Plugin = {
  name: 'browser host',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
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

import { join } from 'node:path';

import { type Plugin, build } from 'esbuild';

import { PROJECT_ROOT } from '#grader/root';

/** In the autograder, the folder of TypeKV is the installed package beside the program. */
const INSTALLED_ROOT: Plugin = {
  name: 'installed-root',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]grader[/\\]root\.ts$/ }, () => ({
      contents: "export const PROJECT_ROOT = __dirname + '/node_modules/typekv';",
    }));
  },
};

/** Bundles `read-submission.ts` into one file, because the package has neither `teach/` nor its libraries. */
export async function readerProgram(): Promise<Uint8Array> {
  const { outputFiles } = await build({
    entryPoints: [join(PROJECT_ROOT, 'teach', 'gradescope', 'read-submission.ts')],
    absWorkingDir: PROJECT_ROOT,
    bundle: true,
    platform: 'node',
    target: 'node20',
    minifyWhitespace: true,
    write: false,
    plugins: [INSTALLED_ROOT],
  });
  return outputFiles[0]!.contents;
}

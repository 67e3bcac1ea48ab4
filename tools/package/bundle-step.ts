import { join } from 'node:path';

import { type Plugin, build } from 'esbuild';

import type { AutograderStep } from '#cli/checkout';
import { withLicences } from '#grader/output/licence-notices';
import { PROJECT_ROOT } from '#grader/root';

/** In the autograder, the folder of TypeKV is the installed package beside the program. */
const INSTALLED_ROOT: Plugin = {
  name: 'installed-root',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]grader[/\\]root\.ts$/ }, () => ({
      contents:
        "export const PROJECT_ROOT = __dirname + '/node_modules/typekv', IS_INSTALLED = true;" +
        'export const userProject = () => __dirname;',
    }));
  },
};

/** Bundles a step of the autograder into one file, because its edition has neither `teach/` nor its libraries. */
export async function bundleStep(step: AutograderStep): Promise<Uint8Array> {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(PROJECT_ROOT, 'teach', 'gradescope', `${step}.ts`)],
    absWorkingDir: PROJECT_ROOT,
    bundle: true,
    platform: 'node',
    target: 'node26',
    minifyWhitespace: true,
    write: false,
    metafile: true,
    plugins: [INSTALLED_ROOT],
  });
  return Buffer.from(withLicences(outputFiles[0]!.text, Object.keys(metafile.inputs)));
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { build } from 'esbuild';

import { bundle } from '#browser/build/bundle';
import { cachedPrograms } from '#browser/build/cached-programs';
import { PLAYGROUND_FOLDER as FOLDER } from '#cli/docs/playground-data';
import { PROJECT_ROOT } from '#grader/root';
import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { STYLE } from '#harness/report/html/style';
import { STORY_STYLE } from '#harness/story/html/style';
import { decodeText } from '#kit/decode-text';
import { FREE_PLAY_PAGE } from '#tools/site/figures';

import { FREE_PLAY, REPORT_FRAME } from './playground-page';

/**
 * The programs and styles of the playground, by their paths in the site. They are the same in every edition.
 * `withPlaygroundData` adds the code and the pages on which they work.
 */
export async function playgroundAssets(): Promise<ReadonlyMap<string, string>> {
  const [page, program, report, types, freePlay] = await Promise.all([
    script('browser/playground/page/main.ts'),
    cachedPrograms('playground', () => bundle('browser/playground/program/program.ts')),
    script('browser/playground/report/main.ts'),
    script('browser/playground/types/worker.ts'),
    script('browser/playground/page/free-play.ts'),
  ]);
  return new Map([
    [`${FOLDER}/style.css`, decodeText(readFileSync(join(__dirname, 'style.css'))) + STORY_STYLE],
    [`${FOLDER}/page.js`, page],
    [FREE_PLAY_PAGE, FREE_PLAY],
    [`${FOLDER}/free-play.js`, freePlay],
    [`${FOLDER}/report.html`, REPORT_FRAME],
    [`${FOLDER}/report.css`, STYLE],
    [`${FOLDER}/report.js`, report],
    // Wrap the program in a function: the page needs its source text for the workers, and gets it from the function.
    [`${FOLDER}/grader.js`, `globalThis.TYPEKV_GRADER = { program: function () {\n${program}\n} };\n`],
    [`${FOLDER}/types.js`, `globalThis.TYPEKV_TYPES = ${JSON.stringify({ program: types })};\n`],
  ]);
}

async function script(entryPoint: string): Promise<string> {
  const { outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    absWorkingDir: PROJECT_ROOT,
    entryPoints: [entryPoint],
    // The compiler is added as it is installed: bundling it takes seconds, and would add a megabyte to the package.
    external: ['typescript'],
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]!.text;
}

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';

import { build } from 'esbuild';

import { bundle } from '#browser/build/bundle';
import { debuggerPrograms } from '#browser/build/debugger-programs';
import { givenSources, sourcesIn } from '#cli/debug/solution-files';
import { typeFiles } from '#browser/build/type-files';
import { renderDebugger } from '#cli/debug/html/page';
import { pageFor } from '#cli/docs/edition-page';
import { PROJECT_ROOT } from '#grader/root';
import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { STYLE } from '#harness/report/html/style';
import { STORY_STYLE } from '#harness/story/html/style';
import { decodeText } from '#kit/decode-text';
import { PARTS } from '#kit/parts';

import { REPORT_FRAME } from './playground-page';

const FOLDER = 'assets/playground';

const REFERENCE = join(PROJECT_ROOT, 'reference');

/**
 * The files of the playground besides its page, by their paths in the site. They are scripts: a page that was opened
 * from disk can load nothing else.
 *
 * @param hasReference whether students can take parts from the reference. An edition of the course without `reference/`
 *   has none
 */
export async function playgroundAssets(hasReference = existsSync(REFERENCE)): Promise<ReadonlyMap<string, string>> {
  const types = await script('browser/playground/types/worker.ts');
  return new Map([
    ...(await assetsWithoutTypes(hasReference)),
    [`${FOLDER}/types.js`, `globalThis.TYPEKV_TYPES = ${JSON.stringify({ program: types, files: typeFiles() })};\n`],
  ]);
}

/**
 * The playground's files, except for the TypeScript compiler. With only these files, the playground works but shows no
 * type errors.
 */
export async function assetsWithoutTypes(hasReference: boolean): Promise<ReadonlyMap<string, string>> {
  const [page, program, report] = await Promise.all([
    script('browser/playground/page/main.ts'),
    bundle('browser/playground/program/program.ts'),
    script('browser/playground/report/main.ts'),
  ]);
  const given = JSON.stringify(givenSources(PROJECT_ROOT));
  return new Map([
    [`${FOLDER}/style.css`, decodeText(readFileSync(join(__dirname, 'style.css'))) + STORY_STYLE],
    [`${FOLDER}/page.js`, page],
    [`${FOLDER}/report.html`, REPORT_FRAME],
    [`${FOLDER}/report.css`, STYLE],
    [`${FOLDER}/report.js`, report],
    [`${FOLDER}/debugger.html`, renderDebugger({ run: undefined, ...(await debuggerPrograms()) })],
    ...codeScripts(hasReference),
    // Wrap the program in a function: the page needs its source text for the workers, and gets it from the function.
    [
      `${FOLDER}/grader.js`,
      `globalThis.TYPEKV_GRADER = { given: ${given}, pages: ${JSON.stringify(pages())}, program: function () {\n` +
        `${program}\n} };\n`,
    ],
  ]);
}

/** The stubs, and the reference if students can take parts from it. */
export function codeScripts(hasReference: boolean): readonly (readonly [path: string, text: string])[] {
  const stubs = JSON.stringify(sourcesIn(join(PROJECT_ROOT, 'labs')));
  const files = `globalThis.TYPEKV_STUBS = ${stubs};\nglobalThis.TYPEKV_HAS_REFERENCE = ${hasReference};\n`;
  if (!hasReference) return [[`${FOLDER}/files.js`, files]];
  const packed = deflateSync(JSON.stringify(sourcesIn(REFERENCE))).toString('base64');
  return [
    [`${FOLDER}/files.js`, files],
    [`${FOLDER}/reference.js`, `globalThis.TYPEKV_REFERENCE = '${packed}';\n`],
  ];
}

/** The pages of the parts as students get them, without answers, for `next` and the hints. */
function pages(): Readonly<Record<string, string>> {
  const names = [...new Set([...PARTS.map(({ page }) => `${page}.md`), 'debugging.md'])];
  const edition = { isCheckout: false, reference: new Set<string>() };
  const read = (name: string): string => pageFor(edition, decodeText(readFileSync(join(PROJECT_ROOT, 'docs', name))));
  return Object.fromEntries(names.map((name) => [name, read(name)]));
}

async function script(entryPoint: string): Promise<string> {
  const { outputFiles } = await build({
    ...BUNDLE_OPTIONS,
    absWorkingDir: PROJECT_ROOT,
    entryPoints: [entryPoint],
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]!.text;
}

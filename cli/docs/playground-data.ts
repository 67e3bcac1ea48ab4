/**
 * Completes the playground with what it takes from the files of this TypeKV: stubs, given code, lessons, the compiler,
 * and the reference. The npm package has only the playground's programs, and `docs` adds the rest in the student's
 * project. So the package contains nothing twice, and its playground cannot have more of the reference than it has.
 *
 * The results are scripts, because a page that was opened from disk can load nothing else.
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { deflateSync } from 'node:zlib';

import { renderDebugger } from '#cli/debug/html/page';
import { loadPrograms } from '#cli/debug/programs';
import { below, givenSources, sourcesIn } from '#cli/debug/solution-files';
import type { Stubs } from '#cli/pack/stub-texts';
import { EDITION } from '#grader/catalogue/course';
import { withLicences } from '#grader/output/licence-notices';
import { PROJECT_ROOT } from '#grader/root';
import type { HelpLevel } from '#harness/report/report-data';
import { isForSolutions, standardName } from '#harness/workers/loader/import-rules';
import { PART_FOLDERS, PARTS, lessonFiles } from '#kit/parts';
import { listNames } from '#server/system/list-files';

import { pageFor } from './edition-page';

export const PLAYGROUND_FOLDER = 'assets/playground';

/**
 * @param programs files of a site by their paths, among them the programs of the playground
 * @param reference the folders of the parts that students can take from the reference
 * @param stubs the files with which the playground begins
 * @returns these files, and those that complete the playground
 */
export async function withPlaygroundData(
  programs: ReadonlyMap<string, string>,
  reference: ReadonlySet<string>,
  stubs: Stubs,
  help: HelpLevel,
): Promise<ReadonlyMap<string, string>> {
  const files = new Map([...programs, ...codeScripts(reference, stubs)]);
  const { page, worker } = await loadPrograms();
  // The script of the debugger's worker is also the grader. Wrap it in a function: the page needs its source text for
  // the workers, and gets it from the function.
  files.set(`${PLAYGROUND_FOLDER}/grader.js`, `globalThis.TYPEKV_GRADER = { program: function () {\n${worker}\n} };\n`);
  const extend = (name: string, variable: string, data: () => object): void => {
    const program = files.get(`${PLAYGROUND_FOLDER}/${name}`);
    if (program !== undefined)
      files.set(`${PLAYGROUND_FOLDER}/${name}`, `${program}Object.assign(${variable}, ${JSON.stringify(data())});\n`);
  };
  extend('grader.js', 'TYPEKV_GRADER', () => ({ given: givenSources(PROJECT_ROOT), pages: pages(), help }));
  const compiler = require.resolve('typescript');
  extend('types.js', 'TYPEKV_TYPES', () => ({
    compiler: withLicences(read(compiler), [compiler]),
    files: typeFiles(),
  }));
  files.set(`${PLAYGROUND_FOLDER}/debugger.html`, renderDebugger({ run: undefined, page, worker }));
  return files;
}

/** The stubs, and the reference of the parts in `included`. The playground has no own labs. */
export function codeScripts(
  included: ReadonlySet<string>,
  all: Stubs,
): readonly (readonly [path: string, text: string])[] {
  const reference = new Set([...included].filter((folder) => PART_FOLDERS.includes(folder)));
  const ours = [...all].filter(([path]) => !EDITION.addedStubs.has(path));
  const stubs = JSON.stringify(Object.fromEntries(ours.map(([path, text]) => [path.slice('labs/'.length), text])));
  const folders = JSON.stringify([...reference]);
  const files = `globalThis.TYPEKV_STUBS = ${stubs};\nglobalThis.TYPEKV_REFERENCE_FOLDERS = ${folders};\n`;
  if (reference.size === 0) return [[`${PLAYGROUND_FOLDER}/files.js`, files]];
  const sources = [...reference].flatMap((folder) =>
    Object.entries(below(folder, sourcesIn(join(PROJECT_ROOT, 'reference', folder)))),
  );
  const packed = deflateSync(JSON.stringify(Object.fromEntries(sources))).toString('base64');
  return [
    [`${PLAYGROUND_FOLDER}/files.js`, files],
    [`${PLAYGROUND_FOLDER}/reference.js`, `globalThis.TYPEKV_REFERENCE = '${packed}';\n`],
  ];
}

/** The pages of the parts as students get them, without answers, for `next` and the hints. */
function pages(): Readonly<Record<string, string>> {
  const names = [...lessonFiles(PARTS).map((file) => basename(file)), 'debugging.md'];
  const edition = { kind: 'students', reference: new Set<string>() } as const;
  return Object.fromEntries(names.map((name) => [name, pageFor(edition, read(join(PROJECT_ROOT, 'docs', name)))]));
}

/** Matches TypeScript's declaration files for the language itself, without those for the DOM. */
const LANGUAGE = /^lib\.(?:es(?:\d+|next)(?:\..+)?|decorators(?:\.legacy)?)\.d\.ts$/;

/**
 * The files that the compiler needs to type-check a solution: TypeScript's standard library declarations, those of the
 * language of solutions, and the files of `kit/` that a solution may import.
 */
export function typeFiles(): Readonly<Record<string, string>> {
  const folder = dirname(require.resolve('typescript'));
  const library = listNames(folder).filter((name) => LANGUAGE.test(name));
  const kit = Object.entries(below('kit', sourcesIn(join(PROJECT_ROOT, 'kit'))));
  return {
    ...Object.fromEntries(library.map((name) => [name, read(join(folder, name))])),
    ...below('language', sourcesIn(join(PROJECT_ROOT, 'harness', 'language'))),
    ...Object.fromEntries(kit.filter(([path]) => isForSolutions(standardName(`#${path}`)))),
  };
}

function read(file: string): string {
  return readFileSync(file, 'utf8');
}

/** Random hand-ins of lab1, with the mistakes that students make, and what `class` must do with each. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import * as fc from 'fast-check';
import { gzipSync, zipSync } from 'fflate';
import { Header } from 'tar';

import { PROJECT_ROOT } from '#grader/root';

/** Texts of files by their paths. An entry that is a tree is an archive, in the format that its name ends with. */
export interface Tree {
  readonly [path: string]: string | Tree;
}

/** After these, it is still certain which files are the student's work. */
const HARMLESS = ['package', 'starter above', 'old copy', 'archive of stubs', 'report', 'litter', 'twice'] as const;
/** After these, a grade would be a guess. */
const FATAL = ['two projects', 'corrected file', 'only a report', 'damaged'] as const;

export interface HandInPlan {
  readonly isCorrect: boolean;
  readonly packing: 'folder' | 'zip' | 'tar.gz' | 'zip in zip' | 'loose files';
  readonly harmless: readonly (typeof HARMLESS)[number][];
  readonly fatal: (typeof FATAL)[number] | undefined;
}

export const handInPlans: fc.Arbitrary<HandInPlan> = fc.record({
  isCorrect: fc.boolean(),
  packing: fc.constantFrom('folder', 'zip', 'tar.gz', 'zip in zip', 'loose files'),
  harmless: fc.subarray([...HARMLESS], { maxLength: 3 }),
  fatal: fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, fc.constantFrom(...FATAL)),
});

const [STUBS, REFERENCE] = [filesOfPart('labs', 'lab1'), filesOfPart('reference', 'lab1')];

export function filesOfPart(solution: string, part: string): Record<string, string> {
  const folder = join(PROJECT_ROOT, solution, part);
  const names = readdirSync(folder).filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

/** The files of `labs/lab1/` in the student's project. Each contains `mark`, so no other hand-in has them. */
export function workOf({ isCorrect }: HandInPlan, mark: string): Record<string, string> {
  const files = Object.entries(isCorrect ? REFERENCE : STUBS);
  return Object.fromEntries(
    files.map(([name, text]) => [name, `${text}export function mark() { return '${mark}'; }\n`]),
  );
}

export function projectOf(work: Tree): Tree {
  return { 'package.json': '{}', ...below('labs/lab1/', work) };
}

/** @param allowsFolders whether the platform takes folders. If not, the student packs them */
export function handInOf(plan: HandInPlan, mark: string, allowsFolders: boolean): Tree {
  const { packing, harmless, fatal } = plan;
  if (fatal === 'only a report') return { 'report.pdf': '%PDF-1.7' };
  if (fatal === 'damaged') return { 'my-kv.zip': 'PK\u0003\u0004 and no more' };
  const only = (mistake: (typeof HARMLESS | typeof FATAL)[number], tree: Tree): Tree =>
    [...harmless, fatal].some((each) => each === mistake) ? tree : {};
  const work = workOf(plan, mark);
  const project = below('my-kv/', {
    ...projectOf(work),
    ...only('old copy', below('lab1/', workOf(plan, 'old'))),
    ...only('litter', { '.DS_Store': '', ...below('node_modules/typekv/', projectOf(REFERENCE)) }),
  });
  const folder = {
    ...project,
    ...only('starter above', projectOf(STUBS)),
    ...only('package', { 'typekv.tgz': below('package/', projectOf(STUBS)) }),
  };
  const packed: Record<HandInPlan['packing'], Tree> = {
    folder: allowsFolders ? folder : { 'lab 1.zip': below('course/', folder) },
    zip: { 'my-kv.zip': folder },
    'tar.gz': { 'my-kv.tar.gz': folder },
    'zip in zip': { 'all.zip': { 'my-kv.zip': folder } },
    'loose files': work,
  };
  return {
    ...packed[packing],
    ...only('report', { 'report_1_2.pdf': '%PDF-1.7' }),
    ...only('archive of stubs', { 'start.zip': below('my-kv/', projectOf(STUBS)) }),
    ...only('twice', { 'copy.zip': project }),
    ...only('two projects', { 'final.zip': below('my-kv/', projectOf(workOf(plan, 'final'))) }),
    ...only(
      'corrected file',
      packing === 'loose files'
        ? { 'fix.zip': below('lab1/', workOf(plan, 'fix')) }
        : { 'raw-api.ts': workOf(plan, 'fix')['raw-api.ts']! },
    ),
  };
}

/** Puts a text in front of each path. */
export function below(prefix: string, tree: Tree): Tree {
  return Object.fromEntries(Object.entries(tree).map(([path, content]) => [prefix + path, content]));
}

/** The texts of all files, also those in archives, with paths such as `my-kv.zip/my-kv/package.json`. */
export function filesIn(tree: Tree): (readonly [path: string, text: string])[] {
  return Object.entries(tree).flatMap(([path, content]) =>
    typeof content === 'string' ? [[path, content] as const] : filesIn(below(`${path}/`, content)),
  );
}

export function bytesOf(path: string, content: string | Tree): Uint8Array {
  if (typeof content === 'string') return Buffer.from(content);
  const entries = Object.entries(content).map(([name, inner]) => [name, bytesOf(name, inner)] as const);
  if (path.endsWith('.zip')) return zipSync(Object.fromEntries(entries), { level: 0 });
  return gzipSync(Buffer.concat([...entries.flatMap(tarBlocks), Buffer.alloc(2 * TAR_BLOCK_BYTES)]), { level: 0 });
}

const TAR_BLOCK_BYTES = 512;

function tarBlocks([path, bytes]: readonly [string, Uint8Array]): Uint8Array[] {
  const header = Buffer.alloc(TAR_BLOCK_BYTES);
  new Header({ path, size: bytes.length, type: 'File', mode: 0o644, mtime: new Date(0) }).encode(header);
  return [header, bytes, Buffer.alloc(-bytes.length & (TAR_BLOCK_BYTES - 1))];
}

import { createHash } from 'node:crypto';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { fromCheckout, fromTeach } from '#cli/checkout';
import { sourcesIn } from '#cli/debug/solution-files';
import { pageFor, withReference } from '#cli/docs/edition-page';
import { LAB_PAGES_FILE } from '#cli/docs/lab-pages';
import { hasPage } from '#cli/docs/navigation';
import { SITES } from '#cli/docs/project-site';
import { filesOfSite } from '#cli/docs/write-site';
import { runNpm } from '#cli/package-manager';
import { asStep, showProgress } from '#cli/progress/progress';
import { readProjectFile } from '#cli/project/project-files';
import { type Course, EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { EXTRA_TESTS_FILE, EXTRA_TESTS_FOLDER, type ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import type { Edition } from '#grader/edition';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeExactly } from '#kit/decode-text';
import { pageFile } from '#kit/parts';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';
import { isLitter, listNames, treeFiles } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';

import { removeAlgorithms, withoutAlgorithmsOfLabs } from './algorithm-hints';
import { stubTexts } from './stub-texts';

export interface PackOptions {
  /** The folders of the parts whose reference is in the package. */
  readonly reference: ReadonlySet<string>;
  /** The instructor's labs, tests and settings. Without it, an edition for students keeps those that it has. */
  readonly course?: Course | undefined;
  /** Whether projects get guided stubs by default. An edition for students keeps its setting. */
  readonly guided?: boolean | undefined;
}

/**
 * Writes an edition for students, as an npm package. A checkout and its npm package write the same bytes. Its `labs/`
 * contains the stubs, even if the `labs/` of this checkout has been edited.
 *
 * @throws UsageError if npm fails, if an extra test imports a file that the edition does not have, or if the page of an
 *   own lab has a problem
 */
export function packEdition(file: string, options: PackOptions): Promise<void> {
  return asStep(() => pack(file, options));
}

async function pack(file: string, options: PackOptions): Promise<void> {
  const { course: given = EDITION, reference } = options;
  const course = given.hasAlgorithmHints ? given : withoutAlgorithmsOfLabs(given);
  const extraTests = options.course && course.files;
  const pages = extraTests?.labs && fromTeach('renderLabPages')(course);
  showProgress('Making the stubs');
  const edition: Edition = { kind: 'students', reference };
  const stubs = await stubTexts(course);
  const folder = makeTemporaryFolder('typekv-pack-');
  try {
    showProgress('Copying the files of the package');
    const all = IS_INSTALLED ? installedFiles() : await checkoutFiles();
    const files = all.filter((name) => isIncluded(name, edition));
    if (extraTests !== undefined) checkImports(extraTests, files);
    for (const path of files) write(join(folder, path), contentOf(path, edition));
    // Only a checkout can build `dist/`. An installed package already contains it.
    if (!IS_INSTALLED) await fromCheckout('buildDist')(join(folder, 'dist'));
    choosePassages(join(folder, 'dist', SITES.students), reference);
    for (const [path, text] of stubs) write(join(folder, path), text);
    if (extraTests !== undefined) writeExtraTests(join(folder, EXTRA_TESTS_FOLDER), extraTests);
    for (const { name, markdown } of pages ?? [])
      writeOwnLab(folder, course.part(name)!, markdown, reference.has(name));
    if (pages !== undefined)
      write(join(folder, LAB_PAGES_FILE), JSON.stringify(pages.map(({ markdown: _, ...page }) => page)));
    if (!course.hasAlgorithmHints) removeAlgorithms(folder);
    writeFileSync(join(folder, 'package.json'), packageFile(given, options));
    showProgress('Compressing the package');
    copyFiles(packFolder(folder), file);
  } finally {
    discardFiles(folder);
  }
}

/** A checkout has more modules than an edition, such as test helpers, so a test may load only there. */
function checkImports(tests: ExtraTestFiles, files: readonly string[]): void {
  const packed = new Set(files.map((path) => join(PROJECT_ROOT, path)));
  const loader = new ExtraTestLoader(tests, EXTRA_TESTS_FOLDER, (file) => packed.has(file));
  for (const path of [...tests.public, ...tests.hidden]) loader.testsIn(path);
}

function choosePassages(site: string, reference: ReadonlySet<string>): void {
  for (const file of filesOfSite(site).map((path) => join(site, path)))
    writeFileSync(file, withReference(reference, readFileSync(file, 'utf8')));
}

/**
 * A grade loads the JSON file. The copies of the sources are for readers. They end with `.txt`, because the package
 * leaves out files with names such as `scans.test.ts`.
 */
function writeExtraTests(folder: string, files: ExtraTestFiles): void {
  write(join(folder, EXTRA_TESTS_FILE), JSON.stringify(files));
  for (const [path, text] of Object.entries(files.sources)) write(join(folder, `${path}.txt`), text);
}

/** A grade takes the page from the data of the lab, and the copy is for readers. */
function writeOwnLab(edition: string, part: CoursePart, page: string, hasSolution: boolean): void {
  write(join(edition, pageFile(part)), page);
  if (!hasSolution) return;
  for (const [path, text] of Object.entries(sourcesIn(part.reference, decodeExactly)))
    write(join(edition, 'reference', part.folder, path), text);
}

/** All files of the installed package, except files that TypeKV has written there since the installation. */
function installedFiles(): readonly string[] {
  return treeFiles(PROJECT_ROOT, '.', { isSkipped: (name) => name === '.cache' || name === 'node_modules' });
}

/** The files that `files` in `package.json` selects, without `dist/`, which may be outdated. */
async function checkoutFiles(): Promise<readonly string[]> {
  // npm compresses the whole package to list its files, which takes seconds.
  const entry = `files-npm-${runNpm(PROJECT_ROOT, ['--version']).trim()}`;
  const output = await fromCheckout('cachedResult')(PROJECT_ROOT, entry, () =>
    runNpm(PROJECT_ROOT, ['pack', '--dry-run', '--json', '--ignore-scripts']),
  );
  return listedFiles(output).filter((name) => !name.startsWith('dist/') && !name.split('/').some(isLitter));
}

/**
 * Lists the files that npm would pack.
 * @param output the output of `npm pack --json`. Up to npm 11, it is an array of packages. Since npm 12, it is an
 *   object with the packages by name
 */
export function listedFiles(output: string): readonly string[] {
  const packages = JSON.parse(output) as Record<string, { files: readonly { path: string }[] }>;
  return Object.values(packages).flatMap(({ files }) => files.map(({ path }) => path));
}

/** The dependencies that no command of an edition needs: those of `teach/`, and the compiler for `proto`. */
export const NOT_FOR_STUDENTS = [
  'bullmq',
  'csv-parse',
  'csv-stringify',
  'grpc-tools',
  'ioredis',
  'luxon',
  'tar',
  'ts-morph',
  'yaml',
  'yauzl',
];

type Dependencies = Readonly<Record<string, string>>;

function forStudents(dependencies: Dependencies): Dependencies {
  return Object.fromEntries(Object.entries(dependencies).filter(([name]) => !NOT_FOR_STUDENTS.includes(name)));
}

/** The `package.json` of the package. It omits the scripts, which need a checkout. */
function packageFile(course: Course, { guided = false }: PackOptions): string {
  const file = JSON.parse(readProjectFile('package.json')) as {
    readonly typekv?: { readonly help?: string };
    readonly files: readonly string[];
    readonly dependencies: Dependencies;
    readonly optionalDependencies: Dependencies;
  };
  // In a checkout, this level is the user's own choice.
  const { help: _, ...kept } = file.typekv ?? {};
  const settings = {
    ...kept,
    ...(guided && { guided }),
    ...(course.hasOnlyOwnLabs && { onlyOwnLabs: true }),
    ...course.helpSettings,
  };
  const packed = {
    ...file,
    typekv: Object.keys(settings).length > 0 ? settings : undefined,
    scripts: undefined,
    // Only the public files of grader/ were copied, so public-files.ts may accept the whole folder of each part. The
    // exact patterns are slow: npm 12 makes a rule for each file that matches, and compares each file with each rule.
    files: ['grader', 'grader/parts/*', ...file.files.filter((pattern) => !/^grader\b/.test(pattern))],
    dependencies: forStudents(file.dependencies),
    optionalDependencies: forStudents(file.optionalDependencies),
  };
  return `${JSON.stringify(packed, null, 2)}\n`;
}

/** The files of `labs/` may have been edited, so the edition gets generated stubs instead. */
export function isIncluded(path: string, { kind, reference }: Edition): boolean {
  // Only the lectures need the data of the figures.
  if (/^docs\/figures\/.*\.json$/.test(path)) return false;
  const [, part] = /^reference\/([^/]+)\//.exec(path) ?? [];
  if (part !== undefined) return reference.has(part);
  return !/^(?:dist\/)?teach\/|^(?:tools|reference)\/|^labs\/(?!tsconfig\.json$)/.test(path) && hasPage(kind, path);
}

/** Files are read and written, because a copy would keep the mode of a read-only installation. */
function contentOf(path: string, edition: Edition): string | Uint8Array {
  if (path === 'README.md') return readProjectFile('cli/pack/package-readme.md');
  if (path === 'tsconfig.json') return settingsOfGivenCode();
  if (/^docs\/.*\.md$/.test(path)) return withLinksToProject(pageFor(edition, readProjectFile(path)));
  return readFileSync(join(PROJECT_ROOT, path));
}

/**
 * Adjusts the links of a page for a project: the pages are in `node_modules/typekv/docs/`, but the student's files are
 * in the project's `labs/`.
 */
function withLinksToProject(page: string): string {
  return page.replaceAll('](../labs/', '](../../../labs/');
}

/** The project's `labs/`, as seen from the folder in which npm installs the package, and from that of pnpm. */
const PROJECT_LABS = ['../../labs', '../../../../../labs'];

/**
 * The `tsconfig.json` of the package, which an editor uses for the given code. Its imports of `#labs/…` lead to the
 * student's files. The stubs, the reference and the graded tests are left out, so that no list of references has them.
 */
function settingsOfGivenCode(): string {
  const file = JSON.parse(readProjectFile('tsconfig.json')) as { compilerOptions: { paths: object } };
  const paths = {
    ...file.compilerOptions.paths,
    // The student's files then share the types of the given code, instead of those in `dist/`.
    '#kit/*': ['./kit/*.ts'],
    '#labs/*': PROJECT_LABS.map((folder) => `${folder}/*.ts`),
  };
  const settings = {
    ...file,
    compilerOptions: { ...file.compilerOptions, rootDir: undefined, paths },
    include: ['harness/language/library.d.ts', 'kit', 'cluster', 'server', 'sql', PROJECT_LABS[0]],
    exclude: ['*.test.ts', '*.spec.ts', 'testing'].map((name) => `${PROJECT_LABS[0]!}/**/${name}`),
  };
  return `${JSON.stringify(settings, null, 2)}\n`;
}

function write(file: string, content: string | Uint8Array): void {
  makeFolder(dirname(file));
  writeFileSync(file, content);
}

/** Packs a folder with npm. Returns the archive, which is written into that folder. */
export function packFolder(folder: string): string {
  const files = treeFiles(folder, '.', { isSkipped: () => false });
  addCommandOfEdition(folder, files);
  // The archive records the modes, so its hash would depend on the user's umask.
  for (const path of files) chmodSync(join(folder, path), 0o644);
  runNpm(folder, ['pack', '--ignore-scripts']);
  return join(
    folder,
    listNames(folder).find((name) => name.endsWith('.tgz'))!,
  );
}

/**
 * Gives the command a second name, which no other edition has. After a pull, npm trusts the new lock file, and takes
 * the installed edition for the new one if their versions are equal. But it does install a package whose command is
 * missing: see `getAction` in npm's library Arborist.
 */
function addCommandOfEdition(folder: string, files: readonly string[]): void {
  const file = join(folder, 'package.json');
  const fields = { ...(JSON.parse(readFileSync(file, 'utf8')) as object), bin: { typekv: 'typekv' } };
  const hash = createHash('sha256').update(JSON.stringify(fields));
  // `dist/` follows from the other files, and a checkout builds more of it than npm packs.
  for (const path of files.filter((each) => each !== 'package.json' && !each.startsWith('dist/')))
    hash.update(path).update(readFileSync(join(folder, path)));
  const bin = { ...fields.bin, [`typekv-${hash.digest('hex').slice(0, 8)}`]: 'typekv' };
  writeFileSync(file, `${JSON.stringify({ ...fields, bin }, null, 2)}\n`);
}

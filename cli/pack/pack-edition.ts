import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { EXTRA_TESTS_FILE, EXTRA_TESTS_FOLDER, type ExtraTestFiles } from '#grader/catalogue/extra-tests';
import { fromCheckout } from '#cli/checkout';
import { runNpm } from '#cli/package-manager';
import { readProjectFile } from '#cli/project/project-files';
import { pageFor } from '#cli/docs/edition-page';
import { asStep, showProgress } from '#cli/progress/progress';
import { type Edition, thisEdition } from '#grader/edition';
import { areGuessesOn } from '#grader/guess/setting';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { makeFolder } from '#kit/engines/make-folder';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';
import { isLitter, listNames, treeFiles } from '#server/system/list-files';

import { stubTexts } from './stub-texts';

export interface PackOptions {
  /** The folders of the parts whose reference is in the package. Default: all that this TypeKV has. */
  readonly reference?: ReadonlySet<string> | undefined;
  /** The tests that a checkout adds to the package. An installed package keeps the ones that it has. */
  readonly extraTests?: ExtraTestFiles | undefined;
  /** Whether projects get guided stubs by default. An installed package keeps its setting. */
  readonly guided?: boolean | undefined;
}

/**
 * Writes an npm package of this TypeKV. Its `labs/` contains the stubs, even if the `labs/` of this checkout has been
 * edited.
 *
 * @throws UsageError if npm fails
 */
export function packEdition(file: string, options: PackOptions = {}): Promise<void> {
  return asStep(() => pack(file, options));
}

async function pack(file: string, options: PackOptions): Promise<void> {
  const { reference = thisEdition().reference, extraTests, guided = false } = options;
  showProgress('Making the stubs');
  const edition = { isCheckout: false, reference };
  const stubs = await stubTexts();
  const folder = makeTemporaryFolder('typekv-pack-');
  try {
    showProgress('Copying the files of the package');
    const files = IS_INSTALLED ? installedFiles() : checkoutFiles();
    for (const path of files.filter((name) => isIncluded(name, edition))) copy(path, folder, edition);
    // Only a checkout can build `dist/`. An installed package already contains it.
    if (!IS_INSTALLED) await fromCheckout('buildDist')(join(folder, 'dist'), edition);
    for (const [path, text] of stubs) write(join(folder, path), text);
    if (extraTests !== undefined) writeExtraTests(join(folder, EXTRA_TESTS_FOLDER), extraTests);
    writeFileSync(join(folder, 'package.json'), packageFile(guided));
    showProgress('Compressing the package');
    copyFiles(packFolder(folder), file);
  } finally {
    discardFiles(folder);
  }
}

/**
 * A grade loads the JSON file. The copies of the sources are for readers. They end with `.txt`, because the package
 * leaves out files with names such as `scans.test.ts`.
 */
function writeExtraTests(folder: string, files: ExtraTestFiles): void {
  write(join(folder, EXTRA_TESTS_FILE), JSON.stringify(files));
  for (const [path, text] of Object.entries(files.sources)) write(join(folder, `${path}.txt`), text);
}

/** All files of the installed package, except files that TypeKV has written there since the installation. */
function installedFiles(): readonly string[] {
  return treeFiles(PROJECT_ROOT, '.', { isSkipped: (name) => name === '.cache' || name === 'node_modules' });
}

/**
 * The files that `files` in `package.json` selects, without `dist/` and the stubs: `dist/` may be a build of another
 * edition, and `labs/` may have been edited.
 */
function checkoutFiles(): readonly string[] {
  const output = runNpm(PROJECT_ROOT, ['pack', '--dry-run', '--json', '--ignore-scripts']);
  return listedFiles(output).filter(
    (name) => !/^(?:dist\/|labs\/(?!tsconfig\.json$))/.test(name) && !name.split('/').some(isLitter),
  );
}

/**
 * Lists the files that npm would pack.
 * @param output the output of `npm pack --json`. Up to npm 11, it is an array of packages. Since npm 12, it is an
 *   object with the packages by name
 */
export function listedFiles(output: string): readonly string[] {
  // npm 10 runs `prepare` in spite of `--ignore-scripts`, and prints its name first.
  const packages = JSON.parse(output.slice(output.search(/^[[{]/m))) as Record<
    string,
    { files: readonly { path: string }[] }
  >;
  return Object.values(packages).flatMap(({ files }) => files.map(({ path }) => path));
}

/** A dependency that is left out of the package: no command there needs it, and installing it downloads a binary. */
const ONLY_IN_A_CHECKOUT = 'grpc-tools';

/** The `package.json` of the package. It omits the scripts, which need a checkout. */
function packageFile(guided: boolean): string {
  const file = JSON.parse(readProjectFile('package.json')) as {
    readonly typekv?: object;
    readonly optionalDependencies: Readonly<Record<string, string>>;
  };
  const optional = Object.entries(file.optionalDependencies).filter(([name]) => name !== ONLY_IN_A_CHECKOUT);
  const settings = { ...file.typekv, ...(guided && { guided }), ...(!areGuessesOn() && { guesses: false }) };
  const packed = {
    ...file,
    ...(Object.keys(settings).length > 0 && { typekv: settings }),
    scripts: undefined,
    optionalDependencies: Object.fromEntries(optional),
  };
  return `${JSON.stringify(packed, null, 2)}\n`;
}

function isIncluded(path: string, { reference }: Edition): boolean {
  const [, part] = /^reference\/([^/]+)\//.exec(path) ?? [];
  return part === undefined || reference.has(part);
}

function copy(path: string, folder: string, edition: Edition): void {
  const target = join(folder, path);
  if (path === 'README.md') return write(target, readProjectFile('cli/pack/package-readme.md'));
  if (/^docs\/.*\.md$/.test(path)) return write(target, withLinksToProject(pageFor(edition, readProjectFile(path))));
  copyFiles(join(PROJECT_ROOT, path), target);
}

/**
 * Adjusts the links of a page for a project: the pages are in `node_modules/typekv/docs/`, but the student's files are
 * in the project's `labs/`.
 */
function withLinksToProject(page: string): string {
  return page.replaceAll('](../labs/', '](../../../labs/');
}

function write(file: string, text: string): void {
  makeFolder(dirname(file));
  writeFileSync(file, text);
}

/** Packs a folder with npm. Returns the archive, which is written into that folder. */
function packFolder(folder: string): string {
  runNpm(folder, ['pack', '--ignore-scripts']);
  return join(
    folder,
    listNames(folder).find((name) => name.endsWith('.tgz'))!,
  );
}

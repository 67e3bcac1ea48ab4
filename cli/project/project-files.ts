import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { readUserText } from '#grader/user-text';

import { EXTENSIONS, GRADED_TESTS_FILE, editorFiles, gradedTestsFile } from './editor-files';
import { isOfUnusedPart } from './saved-base';

/**
 * Files that are the same in every project, by their names in `template/`. The names there differ, because npm does not
 * pack dotfiles unchanged.
 */
export const COPIED: Readonly<Record<string, string>> = {
  'README.md': 'cli/project/template/README.md',
  '.gitignore': 'cli/project/template/gitignore',
  '.typekv/.gitignore': 'cli/project/template/gitignore-own-folder',
  '.ignore': 'cli/project/template/ignore',
  // Prettier looks for this name last, so a configuration of the student's own takes precedence.
  '.prettierrc.toml': 'cli/project/template/prettierrc.toml',
  '.github/workflows/grade.yml': 'cli/project/template/grade.yml',
  'labs/tsconfig.json': 'labs/tsconfig.json',
  'labs/lab1/raw-api.test.ts': 'docs/examples/raw-api.test.ts',
  'labs/lab2b/partition.test.ts': 'docs/examples/partition.test.ts',
};

/** It is not named `AGENTS.md`, because an assistant would then follow it in a checkout of TypeKV, too. */
const AGENTS_TEMPLATE = 'cli/project/template/for-assistants.md';

const CONTAINER = '.devcontainer/devcontainer.json';

interface PackageFile {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

/**
 * The text of each file of a new student project, by path. The `update` command compares these files between two
 * versions of TypeKV, and merges the differences into the project.
 *
 * @param name the name of the project
 * @param dependency where npm finds TypeKV: `file:.typekv/typekv-0.13.0.tgz`
 * @param guided whether the comments of the stubs have hints
 */
export async function projectFiles(
  name: string,
  dependency: string,
  guided = false,
): Promise<ReadonlyMap<string, string>> {
  const copied = Object.entries(COPIED).map(([path, source]) => [path, readProjectFile(source)] as const);
  const given = [...(await (guided ? guidedStubs(EDITION) : stubTexts(EDITION))), ...copied];
  return new Map([
    ...given.filter(([path]) => !isOfUnusedPart(path, EDITION)),
    ...(EDITION.hasOnlyOwnLabs ? filesForOwnLabs() : []),
    ...(EDITION.hasAgentsFile ? [['AGENTS.md', readProjectFile(AGENTS_TEMPLATE)] as const] : []),
    ['package.json', json(packageFile(name, dependency))],
    ['pnpm-workspace.yaml', PNPM_SETTINGS],
    ['tsconfig.json', json(compilerSettings())],
    ...Object.entries(editorFiles(readProjectFile, EDITION)).map(([path, value]) => [path, json(value)] as const),
    [GRADED_TESTS_FILE, gradedTestsFile(EDITION)],
    [CONTAINER, json(containerSettings())],
  ]);
}

/** The files that take the place of those in `COPIED` that speak of TypeKV's parts. */
function filesForOwnLabs(): readonly (readonly [path: string, text: string])[] {
  const [labs, workflow] = [EDITION.usedFolders, '.github/workflows/grade.yml'];
  const list = EDITION.usedParts.map(({ name, title }) => `- \`labs/${name}/\`: ${title}`);
  const beginning = readProjectFile('cli/project/template/README-own-labs.md')
    .replaceAll('FIRST_LAB', labs[0]!)
    .replace('LIST_OF_LABS', () => list.join('\n'));
  const readme = readProjectFile(COPIED['README.md']!);
  const variable = `begun: ${labs.join(' ')}\n  LABS: '${labs[0]}'`;
  return [
    // The rest of the README holds for every course.
    ['README.md', `${beginning}\n${readme.slice(readme.indexOf('**In VS Code**'))}`],
    [workflow, readProjectFile(COPIED[workflow]!).replace(/begun: .*\s+LABS: .*/, variable)],
  ];
}

/** A student's own `.devcontainer.json` would lose its effect, because editors prefer the file in the folder. */
export function withoutSecondContainer(
  files: ReadonlyMap<string, string>,
  project: string,
): ReadonlyMap<string, string> {
  const hasOwn = existsSync(join(project, '.devcontainer.json'));
  return new Map([...files].filter(([path]) => !hasOwn || path !== CONTAINER));
}

/** The text of a file of TypeKV itself. */
export function readProjectFile(path: string): string {
  return readUserText(join(PROJECT_ROOT, path), path);
}

function json(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/**
 * Packages for the student's own tests and scripts. They are not dependencies of TypeKV, because a program that only
 * uses the database does not need them.
 */
const TOOLS = ['@swc/jest', '@types/jest', 'jest', 'ts-node'];

/**
 * Packages that both TypeKV and the tools need. With TypeKV's versions, npm installs each only once; a second copy of
 * the compiler would take 13 MB.
 */
const SHARED_WITH_TOOLS = ['@swc/core', '@types/node', 'typescript'];

/**
 * Packages that have an install script. None of the scripts is needed: the packages ship binaries for all common
 * systems.
 */
const WITH_INSTALL_SCRIPT = ['@parcel/watcher', '@swc/core', 'classic-level', 'core-js', 'protobufjs', 'unrs-resolver'];

/** pnpm fails unless each install script is explicitly allowed or denied. */
const PNPM_SETTINGS = `# Settings for pnpm. npm does not read this file.
# No package needs its installation script.
strictDepBuilds: false
allowBuilds:
${WITH_INSTALL_SCRIPT.map((name) => `  '${name}': false`).join('\n')}
`;

export const PROJECT_SCRIPTS: Readonly<Record<string, string>> = {
  grade: 'typekv grade',
  test: 'jest',
  'test:graded': `jest --testMatch "**/${GRADED_TESTS_FILE}"`,
  docs: 'typekv docs',
};

function packageFile(name: string, dependency: string): object {
  const { dependencies, devDependencies } = JSON.parse(readProjectFile('package.json')) as PackageFile;
  const versions = { ...dependencies, ...devDependencies };
  return {
    name,
    private: true,
    scripts: PROJECT_SCRIPTS,
    imports: { '#kit/*': 'typekv/kit/*', '#cluster/*': 'typekv/cluster/*', '#labs/*': './labs/*.ts' },
    // An own lab comes without an example test.
    jest: { preset: 'typekv', ...(EDITION.hasOnlyOwnLabs && { passWithNoTests: true }) },
    dependencies: { typekv: dependency },
    devDependencies: Object.fromEntries([...TOOLS, ...SHARED_WITH_TOOLS].sort().map((each) => [each, versions[each]])),
  };
}

/** Compiler options that apply only to the files of TypeKV itself. */
const CHECKOUT_OPTIONS = ['rootDir', 'paths', 'checkJs', 'incremental', 'tsBuildInfoFile'];

/**
 * Matches the paths of all packages except TypeKV, which has TypeScript files. pnpm installs TypeKV in
 * `node_modules/.pnpm/…/node_modules/typekv/`.
 */
const OTHER_PACKAGES = '(?:^|/)node_modules/(?!\\.pnpm/|typekv/)';

/** The compiler settings of the project's tests and scripts. `labs/tsconfig.json` narrows them for the solution. */
function compilerSettings(): object {
  const { compilerOptions, 'ts-node': tsNode } = JSON.parse(readProjectFile('tsconfig.json')) as {
    compilerOptions: object;
    'ts-node': object;
  };
  return {
    compilerOptions: {
      ...Object.fromEntries(Object.entries(compilerOptions).filter(([name]) => !CHECKOUT_OPTIONS.includes(name))),
      rootDir: '.',
    },
    files: ['node_modules/typekv/harness/language/library.d.ts'],
    include: ['labs', 'scripts'],
    'ts-node': { ...tsNode, require: ['typekv/ts-node'], ignore: [OTHER_PACKAGES] },
  };
}

/** The extension Live Preview serves the project's files on the first port, and reloads them through the second. */
const PREVIEW_PORTS = [3000, 3001];

/**
 * The project's development container (https://containers.dev), with the image of a checkout. `docs` and `debug` write
 * pages and start no server, so an extension brings these pages from the container to the student's browser.
 */
function containerSettings(): object {
  const { image } = JSON.parse(readProjectFile(CONTAINER)) as { image: string };
  return {
    name: 'TypeKV',
    image,
    // `npm ci` would fail in a project without a lock file, as after `init --no-install`.
    postCreateCommand: 'npm install',
    forwardPorts: PREVIEW_PORTS,
    portsAttributes: { [PREVIEW_PORTS[0]!]: { label: 'Pages, reports and the debugger' } },
    customizations: { vscode: { extensions: ['ms-vscode.live-server', ...EXTENSIONS] } },
  };
}

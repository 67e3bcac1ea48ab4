/** The files that connect a student's project to VS Code. */
import type { Course } from '#grader/catalogue/course';
import { extraTestsOf, optionsToFind } from '#grader/catalogue/extra-tests';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { testsOf } from '#grader/catalogue/suites';
import { HIDDEN_IN_KIT, OFFERED_IN_KIT } from '#harness/workers/loader/import-rules';

export const EXTENSIONS = ['orta.vscode-jest', 'esbenp.prettier-vscode'];

/**
 * The content of each file in `.vscode/`, by path.
 * @param read returns the text of a file of TypeKV itself
 */
export function editorFiles(read: (path: string) => string, course: Course): Readonly<Record<string, object>> {
  const ofCheckout = (path: string): object => JSON.parse(withPathsOfPackage(read(path))) as object;
  return {
    '.vscode/extensions.json': { recommendations: EXTENSIONS },
    '.vscode/launch.json': debuggerSettings(ofCheckout('.vscode/launch.json') as LaunchFile, course),
    '.vscode/settings.json': EDITOR_SETTINGS,
    '.vscode/tasks.json': ofCheckout('.vscode/tasks.json'),
  };
}

/** A project has the program `typekv` and the folder `cli/` in the package. Their paths follow `${workspaceFolder}`. */
function withPathsOfPackage(text: string): string {
  return text
    .replaceAll('}/typekv"', '}/node_modules/typekv/typekv"')
    .replaceAll('}/cli/', '}/node_modules/typekv/cli/');
}

interface LaunchFile {
  readonly configurations: readonly { readonly args: readonly string[] }[];
  readonly inputs: readonly { readonly id: string; readonly default: string }[];
}

/** The test that serves as an example in a course that has only own labs; `undefined` in other courses. */
function firstOwnTest(course: Course): GradedTest | undefined {
  return course.hasOnlyOwnLabs ? extraTestsOf(course)[0] : undefined;
}

/** The project's debugger configuration: that of a checkout, adapted to the programs of the package. */
function debuggerSettings(launch: LaunchFile, course: Course): object {
  // A student's project lacks the configuration of jest for TypeKV's own tests.
  const argsOf = (args: readonly string[]): readonly string[] =>
    args.filter((word) => !['--config', 'tools/jest/config.js'].includes(word));
  const [part, test] = firstOwnTest(course)?.id.split('/') ?? [];
  const defaults: Readonly<Record<string, string | undefined>> = { part, test };
  return {
    ...launch,
    configurations: launch.configurations.map((each) => ({ ...each, args: argsOf(each.args) })),
    inputs: launch.inputs.map((input) => ({ ...input, default: defaults[input.id] ?? input.default })),
  };
}

const PREVIEW = 'vscode.markdown.preview.editor';

const EDITOR_SETTINGS = {
  'typescript.tsdk': 'node_modules/typescript/lib',
  // Never suggest an import that a solution may not have. TypeScript ignores the `null`s of `exports` when it suggests.
  'typescript.preferences.autoImportSpecifierExcludeRegexes': [
    '^typekv(?!/kit/)',
    `^typekv/kit/(?!${OFFERED_IN_KIT.join('|')})(${HIDDEN_IN_KIT.join('|')})`,
  ],
  // With these settings, the built-in formatter changes no stub. Prettier reads `.prettierrc.toml`.
  '[typescript]': { 'editor.tabSize': 2, 'editor.insertSpaces': true },
  'typescript.format.insertSpaceAfterOpeningAndBeforeClosingEmptyBraces': false,
  // By default, the Jest extension would run tests after each save.
  'jest.runMode': 'on-demand',
  'jest.useJest30': true,
  'jest.virtualFolders': [
    { name: 'Graded tests', jestCommandLine: 'npm run -s test:graded --' },
    { name: 'Your own tests', jestCommandLine: 'npm test -s --' },
  ],
  // The sticky command would cover the first line of `next --watch`.
  'terminal.integrated.stickyScroll.enabled': false,
  'files.exclude': { '.typekv': true },
  // The file `.ignore` hides all of `node_modules` except the lessons. These patterns cannot have an exception.
  'search.exclude': { reports: true, site: true, 'package-lock.json': true, '**/node_modules': false },
  'search.useIgnoreFiles': true,
  // A change of the package would not be graded, and the next installation would remove it.
  'files.readonlyInclude': { '**/node_modules/typekv/**': true },
  // The preview also shows HTML, but without scripts, which the debugger's page needs. The longest pattern decides.
  'workbench.editorAssociations': {
    '**/node_modules/typekv/docs/**/*.md': PREVIEW,
    '**/reports/*.html': PREVIEW,
    '**/reports/debug-*.html': 'default',
  },
};

/** This file is outside of `labs/`, so `npm test` does not run it. */
export const GRADED_TESTS_FILE = 'graded.test.js';

/** Writes out one call per graded test, because a test explorer finds tests by parsing a file, without running it. */
export function gradedTestsFile(course: Course): string {
  const parts = course.usedParts.map((part) => {
    const calls = testsOf(part, course)
      .filter(({ id }) => optionsToFind(id, course)?.length === 0)
      .map(({ id, title }) => `  test(${JSON.stringify(`${id}: ${title}`)}, () => gradeTest(${JSON.stringify(id)}));`);
    return `describe(${JSON.stringify(part.name)}, () => {\n${calls.join('\n')}\n});\n`;
  });
  const example = firstOwnTest(course)?.id ?? 'lab1/delete';
  return [
    `// The graded tests, for a test explorer or for \`npm run test:graded -- -t ${example}\`.`,
    '// `npx typekv update` keeps this list current. Changing it does not change your grade.',
    'const { gradeTest } = require("typekv/grade-test");\n',
    ...parts,
  ].join('\n');
}

/**
 * Goal: the files in a project's `.vscode/` work with the grader. Method: run their commands as VS Code would, and
 * apply their patterns and settings to the real output and the real stubs.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { runInNewContext } from 'node:vm';

import * as ts from 'typescript';

import { EXIT } from '#cli/exit-codes';
import { partsOfFile } from '#cli/grade/problems';
import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { editorFiles } from '#cli/project/editor-files';
import { COPIED, readProjectFile } from '#cli/project/project-files';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution } from '#grader/run/plan/solution';
import { type BrokenSolution, inDelete } from '#grader/run/testing/broken-solution';
import { folderForTest } from '#harness/testing/fixtures';
import { isForSolutions } from '#harness/workers/loader/import-rules';
import { bytesOf } from '#kit/bytes';

import { type Ended, runTypekv } from './testing/run-typekv';
import { UserFolder } from './testing/user-folder';

interface Launch {
  readonly args: string[];
  readonly runtimeArgs: string[];
  readonly customPropertiesGenerator: string;
}

interface Matcher {
  readonly owner: string;
  readonly pattern: { readonly regexp: string };
}

const files = editorFiles(readProjectFile, EDITION);
const [watch, task] = (
  files['.vscode/tasks.json'] as {
    tasks: [{ problemMatcher: Matcher }, { args: string[]; problemMatcher: [string, Matcher] }];
  }
).tasks;
const [launch, ...otherLaunches] = (files['.vscode/launch.json'] as { configurations: [Launch, ...Launch[]] })
  .configurations;

/** The file, line, severity and message of each line that the task's own problem matcher accepts. */
function problemsIn({ stdout }: Ended): string[][] {
  const matches = [...stdout.matchAll(new RegExp(task.problemMatcher[1].pattern.regexp, 'gm'))];
  return matches.map(([, file, ...rest]) => [resolve(PROJECT_ROOT, file!), ...rest]);
}

describe('a solution with a mistake', () => {
  const MISTAKE = "const wrong: number = 'text'; if (wrong) throw new Error('my mistake');";
  let solution: BrokenSolution;
  beforeAll(() => (solution = inDelete(MISTAKE)));
  afterAll(() => solution.discard());

  const run = (...words: string[]): Promise<Ended> =>
    runTypekv(...words, '--solution', solution.folder, '--workers', '1');
  const grade = (...words: string[]): Promise<Ended> => {
    const args = task.args.slice(1).map((word) => word.replace(/^\$\{file\}$/, solution.file('raw-api.ts')));
    return run(...args, '--test', 'delete', '--report', join(solution.folder, 'reports'), ...words);
  };

  test('the task marks it, and the debugger repeats it until it is corrected', async () => {
    const file = solution.file('raw-api.ts');
    const code = readFileSync(file, 'utf8');
    const none = { status: EXIT.usage, stderr: expect.stringContaining('There is no failure') as string };
    expect(await run(...launch.args)).toMatchObject(none);

    const graded = await grade();
    const line = code.split('\n').indexOf(MISTAKE) + 1;
    expect(problemsIn(graded)).toEqual([[file, String(line), 'error', expect.stringContaining('my mistake')]]);
    expect(graded.stdout).toMatch(new RegExp(String.raw`^\S.*raw-api\.ts\(${line},7\): error TS2322: `, 'm'));

    const { status, stdout } = await run(...launch.args);
    expect([status, stdout]).toEqual([EXIT.pointsLost, expect.stringContaining('my mistake')]);
    expect(stdout).not.toContain('the run of the seed itself');

    writeFileSync(file, code.replace(MISTAKE, ''));
    expect(problemsIn(await grade('--no-type-check'))).toEqual([]);
    expect(await run(...launch.args)).toMatchObject(none);
  });
});

test("the task cannot erase the watch's marks, because a task replaces only the marks of its own owner", () => {
  expect(task.problemMatcher[1].owner).not.toBe(watch.problemMatcher.owner);
});

test('the task marks the stub that a test calls', async () => {
  const words = ['grade', 'lab1', '--test', 'put-then-get', '--problems', '--no-type-check', '--workers', '1'];
  const [[file, line, , message]] = problemsIn(await runTypekv(...words)) as [string[]];
  expect(readFileSync(file!, 'utf8').split('\n')[Number(line) - 1]).toContain('throw new NotImplemented');
  expect(message).toMatch(/^Write StandaloneStorage/);
});

test('a file selects its own part, also in a folder with several parts', () => {
  const partsOf = (path: string): readonly string[] =>
    partsOfFile(join(PROJECT_ROOT, path), findSolution('labs', EDITION), EDITION);
  expect(partsOf('labs/lab2a/replication.ts')).toEqual(['lab2ab']);
  expect(partsOf('labs/lab2a/log.ts')).toEqual(['lab2aa', 'lab2ab']);
  expect(partsOf('labs/lab2b/apply.ts')).toEqual(['lab2b']);
  expect(() => partsOf('README.md')).toThrow('Open a file of the part');
  expect(() => partsOf('labs/lab1/missing.ts')).toThrow('no such file');
});

test('the editor suggests exactly the modules of the kit that the loader allows', () => {
  const settings = files['.vscode/settings.json'] as Record<string, readonly string[]>;
  const excluded = new RegExp(settings['typescript.preferences.autoImportSpecifierExcludeRegexes']!.join('|'));
  const allowed = ['bytes', 'engine', 'engines/engine-backend', 'parts'];
  const modules = [...allowed, 'engines/mem-engine', 'engines/conformance/expect', 'part-list'];
  expect(modules.filter((path) => !excluded.test(`typekv/kit/${path}`))).toEqual(allowed);
  expect(modules.filter((path) => isForSolutions(`#kit/${path}`))).toEqual(allowed);
});

describe("the debugger's generator of properties", () => {
  const generator = `(${launch.customPropertiesGenerator})`;

  /** A student's test. As the debugger does, it calls the generator in the context of the object: jest's sandbox. */
  const TEST = String.raw`test('bytes', () => {
    const scope = { key: Buffer.from('key\0\\'), long: new Uint8Array(201).fill(97), term: 3 };
    const { key, long, term } = ${generator}.call(scope);
    expect([String(key), term]).toEqual(['bytes(5) "key\\x00\\x5c"', 3]);
    expect(String(long)).toBe('bytes(201) "' + 'a'.repeat(200) + '"…');
    expect(scope.key).toBe(key.bytes);
    const map = new Map();
    expect(${generator}.call(map)).toBe(map);
  });`;

  test('shows bytes as text, and changes no object', () => {
    const project = new UserFolder(folderForTest());
    project.write('package.json', '{ "jest": { "transform": {} } }');
    project.write('bytes.test.js', TEST);
    // pnpm, too, installs the package as a link.
    mkdirSync(join(project.path, 'node_modules'));
    symlinkSync(PROJECT_ROOT, join(project.path, 'node_modules', 'typekv'), 'junction');
    const options = launch.runtimeArgs.map((word) => word.replace(/^\$\{workspaceFolder\}/, project.path));
    const words = [...options, join(PROJECT_ROOT, 'node_modules/jest/bin/jest.js'), '--runInBand'];
    const { stderr } = spawnSync(process.execPath, words, { cwd: project.path, encoding: 'utf8' });
    expect(stripVTControlCharacters(stderr)).toMatch(/^Tests: +1 passed/m);
  });

  test.each([{}, { process: {} }])('shows the object itself if its script is not loaded, with %j', (globals) => {
    const scope = { key: bytesOf('key') };
    expect((runInNewContext(generator, globals) as () => unknown).call(scope)).toBe(scope);
  });

  test('is the same in all configurations', () => {
    const { runtimeArgs, customPropertiesGenerator } = launch;
    for (const other of otherLaunches) expect(other).toMatchObject({ runtimeArgs, customPropertiesGenerator });
  });
});

test("VS Code's formatter changes no stub", async () => {
  const settings = files['.vscode/settings.json'] as Record<string, boolean> & {
    '[typescript]': { 'editor.tabSize': number };
  };
  const options = {
    ...ts.getDefaultFormatCodeSettings('\n'),
    indentSize: settings['[typescript]']['editor.tabSize'],
    insertSpaceAfterOpeningAndBeforeClosingEmptyBraces:
      settings['typescript.format.insertSpaceAfterOpeningAndBeforeClosingEmptyBraces'] ?? true,
  };
  for (const stubs of [await stubTexts(EDITION), await guidedStubs(EDITION)]) {
    const service = ts.createLanguageService({
      ...ts.sys,
      useCaseSensitiveFileNames: () => true,
      getCompilationSettings: () => ({}),
      getDefaultLibFileName: ts.getDefaultLibFilePath,
      getScriptFileNames: () => [],
      getScriptVersion: () => '',
      getScriptSnapshot: (path) => ts.ScriptSnapshot.fromString(stubs.get(path)!),
    });
    for (const [path, text] of stubs) {
      const edits = service.getFormattingEditsForDocument(path, options);
      const changes = edits.filter(({ span, newText }) => text.slice(span.start, span.start + span.length) !== newText);
      expect([path, changes]).toEqual([path, []]);
    }
  }
});

test.each([
  ['node_modules/typekv/docs/lab2b.md', 'vscode.markdown.preview.editor', true],
  ['node_modules/typekv/docs/cheatsheets/lab2b.md', 'vscode.markdown.preview.editor', true],
  ['reports/lab1-delete-1.html', 'vscode.markdown.preview.editor', false],
  ['reports/debug-lab1-delete-1.html', 'default', false],
  ['node_modules/typekv/labs/lab1/raw-api.ts', 'default', true],
  ['labs/lab1/raw-api.ts', 'default', false],
  ['README.md', 'default', false],
])('%s opens in the editor %s; read-only: %s', (path, editor, isReadOnly) => {
  const settings = files['.vscode/settings.json'] as Record<string, Record<string, unknown> | undefined>;
  // If several patterns match, VS Code takes the longest.
  const valueIn = (name: string): unknown =>
    Object.entries(settings[name] ?? {})
      .sort(([one], [other]) => other.length - one.length)
      .find(([pattern]) => posix.matchesGlob(`/home/kv/${path}`, pattern))?.[1];
  const found = [valueIn('workbench.editorAssociations') ?? 'default', valueIn('files.readonlyInclude') ?? false];
  expect(found).toEqual([editor, isReadOnly]);
});

// VS Code's search reads `.ignore` with the rules of git, after `.gitignore`.
test('the search finds the lessons, and no other file of node_modules', () => {
  const lessons = ['cheatsheets/lab2b.md', 'lab2b.md'].map((name) => `node_modules/typekv/docs/${name}`);
  const others = ['typekv/labs/lab1/raw-api.ts', 'typekv/docs/examples/a.test.ts', 'typekv/README.md', 'jest/a.md'];
  const project = new UserFolder(folderForTest());
  for (const path of [...lessons, ...others.map((each) => `node_modules/${each}`)]) project.write(path, '');
  project.write('.gitignore', ['.gitignore', '.ignore'].map((name) => readProjectFile(COPIED[name]!)).join(''));
  const git = (...words: string[]): string => execFileSync('git', words, { cwd: project.path, encoding: 'utf8' });
  git('init', '--quiet');
  expect(git('ls-files', '--others', '--exclude-standard').trim().split('\n')).toEqual(['.gitignore', ...lessons]);
  expect(files['.vscode/settings.json']).toMatchObject({ 'search.exclude': { '**/node_modules': false } });
});

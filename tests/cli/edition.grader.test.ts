/**
 * Goal: what a student gets works. Method: pack the edition for a class, install it outside of the checkout with npm,
 * copy a complete solution into the project, and type the commands of the pages.
 */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';

import type { BrowserContext } from 'playwright-core';

import { commandsIn } from '#cli/commands';
import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { VERSION } from '#grader/version';
import { describeInBrowser, launchWithProfile } from '#harness/report/testing/chromium';
import { LABS } from '#kit/parts';
import { freePorts } from '#server/supervisor/free-ports';
import { SECRET } from '#teach/own-tests/testing/sample-course';
import { deadLinks, linksIn } from '#teach/testing/dead-links';
import { paste } from '#tools/site/playground/testing/playground-site';

import { STUDENT, copySolution, installEditionForTests } from './testing/installed-edition';
import { LanguageServer } from './testing/language-server';
import { missingNamedFiles } from './testing/named-files';
import type { Ended } from './testing/run-typekv';
import { pageScripts } from './testing/user-folder';

const REFERENCE = join(PROJECT_ROOT, 'reference');

const { student, project, home } = STUDENT;

installEditionForTests();

function textsIn(folder: string, name: RegExp): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((each) => name.test(each));
  return names.map((each) => readFileSync(join(folder, each), 'utf8'));
}

function isInstalled(name: string, importer: string): boolean {
  if (isBuiltin(name)) return true;
  if (!/^[.#]/.test(name)) return existsSync(join(project.path, 'node_modules', /^(?:@[^/]+\/)?[^/]+/.exec(name)![0]));
  const path = name.startsWith('#') ? join(home, name.slice(1)) : join(dirname(importer), name);
  return ['.ts', '.js', ''].some((ending) => existsSync(path + ending));
}

describe('a new project', () => {
  test('no file has a line of the bodies of the reference', () => {
    // The stubs have the signatures of the reference, but break their lines in other places.
    const squeezed = (code: string): string => code.replace(/[\s,;]+/g, '');
    const given = squeezed(
      ['labs', 'kit', 'cluster', 'server'].flatMap((folder) => textsIn(join(home, folder), /\.ts$/)).join(''),
    );
    const reference = textsIn(REFERENCE, /(?<!\.test)\.ts$/).flatMap((text) =>
      text.split('\n').map((line) => line.trim()),
    );
    // Ignore short lines, which are common idioms, and imports and comments, which the stubs have too.
    const secret = [...new Set(reference)].filter(
      (line) => line.length >= 40 && !/^(?:\/|\*|import)/.test(line) && !given.includes(squeezed(line)),
    );
    expect(secret.length).toBeGreaterThan(300);
    const texts = textsIn(home, /\.(?:[jt]s|json|map|md)$/).join('\n');
    expect(texts).toContain('export async function rawPut');
    expect(secret.filter((line) => texts.includes(line))).toEqual([]);
    expect(readdirSync(join(home, 'dist', 'site', 'source'))).not.toContain('reference');
    expect(existsSync(join(home, 'reference'))).toBe(false);
  });

  test('the package has every file that its package.json names', () => {
    expect(missingNamedFiles(home)).toEqual([]);
  });

  test('the package has no other design and no mutant', () => {
    const files = readdirSync(home, { recursive: true, encoding: 'utf8' });
    expect(files).toContain(join('grader', 'parts', 'lab7a', 'tests', 'index.ts'));
    expect(files.filter((name) => /\b(?:designs|zoo|second-solution)\b|\.mutants\b/.test(name))).toEqual([]);
  });

  test("the packed file has the instructor's public test, and no byte of the hidden one", () => {
    const archive = gunzipSync(readFileSync(join(student.path, 'typekv.tgz')));
    const texts = ['A get returns a value of 100 kB', SECRET, 'tests/exam', 'lab1/overwrite', 'rounds.at(-1)];'];
    expect(texts.filter((text) => archive.includes(text))).toEqual([texts[0]]);
    expect(readFileSync(join(home, 'grader', 'extra-tests', 'tests', 'large-value.ts.txt'), 'utf8')).toContain(
      texts[0],
    );
  });

  test('every module that a file of the package imports or loads is installed', () => {
    const folders = /^(?:cli|cluster|grader|harness|kit|operations|server|sql)\/.*\.[jt]s$/;
    const files = readdirSync(home, { recursive: true, encoding: 'utf8' }).filter((name) => folders.test(name));
    // Match only top-level `require` calls. Commands call `require` inside a function to load code that exists only in
    // a checkout, not in the package.
    const imports = new RegExp(
      /^(?:import|export) (?!type )[^;=]*?from '([^']+)';|/.source +
        /^const .* = require\('([^']+)'\)|\bload(?:<.*>)?\('(#[^']+)'/.source,
      'gm',
    );
    const missing = files.flatMap((file) =>
      [...readFileSync(join(home, file), 'utf8').matchAll(imports)]
        .map((match) => match[1] ?? match[2] ?? match[3]!)
        .filter((name) => !isInstalled(name, join(home, file)))
        .map((name) => `${file}: ${name}`),
    );
    expect(files.length).toBeGreaterThan(1_000);
    expect(missing).toEqual([]);
  });

  test('the stubs have no hints, and the pages have questions without answers', () => {
    expect(textsIn(join(project.path, 'labs'), /\.ts$/).filter((text) => text.includes('@hint'))).toEqual([]);
    const pages = [...textsIn(join(home, 'docs'), /\.md$/), ...textsIn(join(home, 'dist', 'site'), /\.html$/)];
    expect(pages.filter((text) => text.includes('Questions about what you built')).length).toBeGreaterThan(1);
    expect(pages.filter((text) => /class="(?:hint )?answer"/.test(text))).toEqual([]);
  });

  test('a student installs no tools of people who work on TypeKV', () => {
    const { optionalDependencies } = JSON.parse(project.read('node_modules/typekv/package.json')) as {
      optionalDependencies: object;
    };
    expect(Object.keys(optionalDependencies).filter((name) => !name.startsWith('@typescript/typescript-'))).toEqual([]);
  });

  test('hand-in writes an archive of kilobytes into the project', async () => {
    expect(await project.output('npx typekv hand-in')).toMatch(/^Wrote my-kv\.zip \(\d+ files, \d\d kB\)/);
  });

  test('init refuses a folder that has files', async () => {
    const again = await project.run('npx typekv init labs');
    expect(again).toMatchObject({
      status: EXIT.usage,
      stderr: 'labs already has files. Nothing was changed. Choose a new folder.\n',
    });
  });

  test('every local link of the Markdown pages leads to a file, and those to labs/ to the files of the student', () => {
    const docs = join(home, 'docs');
    const pages = readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.md'));
    const links = pages.flatMap((page) =>
      [...readFileSync(join(docs, page), 'utf8').matchAll(/\]\((?!https:)([^)#\s]+)[^)]*\)/g)].map(([, link]) =>
        join(docs, dirname(page), link!),
      ),
    );
    expect(links).toContain(join(project.path, 'labs', 'lab1', 'raw-api.ts'));
    expect(links.filter((file) => !existsSync(file) || file.startsWith(join(home, 'labs')))).toEqual([]);
  });

  test('no help and no message recommends the reference', async () => {
    const typekv = 'node node_modules/typekv/typekv';
    const helps = Object.keys(commandsIn('students')).map((name) => `${typekv} ${name} --help`);
    const failing = [
      'grade lab2b --test restart',
      'grade --solution nowhere',
      'torture',
      `cluster --base-port ${await freePorts(3)}`,
    ];
    const texts = [await project.output(helps.join(' && '))];
    for (const words of failing) {
      const { status, stdout, stderr } = await project.run(`${typekv} ${words}`);
      expect([words, status === EXIT.pass]).toEqual([words, false]);
      texts.push(stdout + stderr);
    }
    expect(texts.join('\n').match(/.*(?:--assume|[ |']reference\b|--queue|--check).*/g)).toBeNull();
  });

  test('a failure names a command that opens its section', async () => {
    const { stdout } = await project.run('npx typekv grade lab1 --test put-then-get --no-type-check');
    const [, command, anchor] = /^Read +(npx typekv docs lab1(#[\w-]+))/m.exec(stdout) ?? [];
    expect(await project.output(command!)).toContain(
      `${pathToFileURL(join(project.path, 'site', 'lab1.html')).href}${anchor!}\n`,
    );
  });

  describeInBrowser('the pages', () => {
    let browser: BrowserContext;
    beforeAll(async () => (browser = await launchWithProfile()));
    afterAll(() => browser.close());

    test('figures play, hints are closed, and a link to a file shows the file of the student', async () => {
      appendFileSync(join(project.path, 'labs', 'lab1', 'raw-api.ts'), '// My <b>own</b> $& line.\n');
      const [address] = /^file:.*$/m.exec(await project.output('npm run docs')) ?? [];
      const page = await browser.newPage();
      await page.goto(address!);
      const figure = page.locator('.story-auto');
      await figure.getByText('Kill the leader', { exact: true }).click();
      await figure.locator('.story-now', { hasText: 'The leader is dead' }).waitFor();

      await page.getByRole('main').getByRole('link', { name: 'StandaloneKV', exact: true }).click();
      await page.locator('details.hint').first().waitFor();
      expect(await page.locator('details.hint[open]').count()).toBe(0);
      await page.getByRole('link', { name: 'raw-api.ts' }).first().click();
      await page.getByText(join(project.path, 'labs', 'lab1', 'raw-api.ts')).waitFor();
      expect(await page.locator('pre').textContent()).toContain('// My <b>own</b> $& line.');
    });

    test('a lesson leads to the playground, which has no reference, and grades and checks code', async () => {
      const [address] = /^file:.*$/m.exec(await project.output('npx typekv docs lab1')) ?? [];
      expect(readdirSync(join(project.path, 'site', 'assets', 'playground'))).not.toContain('reference.js');
      const page = await browser.newPage();
      await page.goto(address!);
      await page.getByRole('link', { name: 'Write this part in the browser' }).click();
      await page.getByRole('button', { name: 'Test this task' }).click();
      const results = page.getByRole('region', { name: 'Results' });
      await results.getByText(/^\d+ of \d+ points|^The tests cannot run/).waitFor();
      expect(await results.innerText()).toContain('StandaloneStorage.constructor');
      await paste(page, 'raw-api.ts', "export const wrong: number = 'text';");
      await page.locator('.cm-lintRange-error').first().waitFor();
    });
  });
});

describe('a project with a complete solution', () => {
  beforeAll(copySolution);

  const API = 'labs/lab1/raw-api.ts';

  /** Runs a command while the file `API` is changed. */
  function runChanged(command: string, change: (code: string) => string): Promise<Ended> {
    const code = project.read(API);
    project.write(API, change(code));
    return project.run(command).finally(() => project.write(API, code));
  }

  async function gradeChanged(test: string, change: (code: string) => string): Promise<string> {
    return (await runChanged(`npx typekv grade lab1 --test ${test} --no-type-check`, change)).stdout;
  }

  const beginPutWith = (line: string) => (code: string) => code.replace(/function rawPut\(.*\n/, `$&${line}\n`);

  test('npm run grade prints all points of a part', async () => {
    expect(await project.output('npm run grade lab4a')).toMatch(/^20 of 20 points/m);
  });

  test.each([join(project.path, 'node_modules.nosync'), join(student.path, 'outside', 'node_modules')])(
    'if node_modules is a link, grade and scripts run the files of the project: %#',
    async (target) => {
      const packages = join(project.path, 'node_modules');
      mkdirSync(dirname(target), { recursive: true });
      renameSync(packages, target);
      symlinkSync(target, packages, 'junction');
      const script =
        "console.log(require('./node_modules/typekv/cluster/raft-node.ts') && Object.keys(require.cache));";
      try {
        expect(await project.output('npx typekv grade lab1 --test put-then-get --seeds 1')).toContain('points');
        project.write('linked.ts', script);
        expect(await project.output('npx ts-node linked.ts')).not.toContain(join('typekv', 'labs'));
      } finally {
        rmSync(join(project.path, 'linked.ts'), { force: true });
        rmSync(packages);
        renameSync(target, packages);
      }
    },
  );

  test('exam --practice writes a sheet and a key, and exam alone recommends it', async () => {
    expect((await project.run('npx typekv exam')).stderr).toContain('run: npx typekv exam --practice');
    project.write('labs/lab4a/format.spec.ts', '// a specification');
    const output = await project.output('npx typekv exam --practice lab4a --seed 1');
    rmSync(join(project.path, 'labs', 'lab4a', 'format.spec.ts'));
    expect(output).toContain('reports/exam/sheet.html');
    const pages = join(project.path, 'reports', 'exam');
    // The icon of each page is in its address.
    const links = linksIn(pages).filter(({ address }) => !address.startsWith('data:image/'));
    expect([links, deadLinks(pages)]).toEqual([[{ page: 'sheet.html', address: 'key.html' }], []]);
    expect(project.read('reports/exam/key.html')).toContain('--replay reports/exam/.runs/3/run.json');
    // The solution could import this file, so the copy for a replay needs it.
    expect(project.read('reports/exam/.runs/3/lab4a/format.spec.ts')).toBe('// a specification');
  });

  test("the instructor's public test runs like the others, and its result is remembered", async () => {
    const grade = 'CI= npx typekv grade lab1 --test large-value --no-type-check';
    expect(await project.output(grade)).toMatch(/^5 of 5 points/m);
    expect(await project.output(grade)).toContain('remembered');
  });

  test.each(LABS)('%s earns all points, without a type error', async (lab) => {
    const output = await project.output(`npx typekv grade ${lab} --seed 1 --workers 1 --json lab.json`);
    expect(output).not.toContain('type error');
    const points = { lab1: 105, lab5: 400, lab6: 300, lab7: 300 }[lab] ?? 100;
    expect(JSON.parse(project.read('lab.json'))).toMatchObject({ earned: points, possible: points, version: VERSION });
  });

  test('the command has the version of the results', async () => {
    expect(await project.output('npx typekv --version')).toBe(`${VERSION}\n`);
  });

  test('a missing file of TypeKV gives no verdict, and costs no points', async () => {
    const file = join(home, 'cluster', 'scheduler', 'model-cluster.ts');
    renameSync(file, `${file}.lost`);
    const { status, stdout } = await project.run('npx typekv grade lab3c --test convergence --no-type-check');
    renameSync(`${file}.lost`, file);
    expect([status, stdout]).toEqual([EXIT.internalError, expect.stringContaining('1 test without a verdict')]);
  });

  test('the stack of an error names the files of the project as the student would type them', async () => {
    const stdout = await gradeChanged('put-then-get', beginPutWith("throw new Error('mine');"));
    expect(stdout).toMatch(/at rawPut \(labs\/lab1\/raw-api\.ts:\d+/);
  });

  test.each([
    ['put-then-get', 'node_modules/typekv/grader/parts/lab1/tests/requests.ts'],
    ['large-value', 'node_modules/typekv/grader/extra-tests/tests/large-value.ts.txt'],
  ])('a failure of %s names a line that the student can open', async (name, expected) => {
    const stdout = await gradeChanged(name, beginPutWith("return { error: '' };"));
    const [, path, line] = /^Test +(.+):(\d+)$/m.exec(stdout) ?? [];
    expect(path).toBe(expected);
    expect(project.read(path!).split('\n')[Number(line) - 1]).toMatch(/expectGet|check/);
  });

  test('a grade makes no guess, because the course file has switched guesses off', async () => {
    // `guesser.acceptance.test.ts` shows that this bug gets a guess.
    const reference = readFileSync(join(REFERENCE, 'lab1', 'raw-api.ts'), 'utf8');
    const stdout = await gradeChanged('scan-bounds', () => reference.replace('pairs.length < r', 'pairs.length <= r'));
    expect(stdout).toMatch(/^FAILED /m);
    expect(stdout).not.toContain('A guess');
  });

  test('jest runs a graded test, and fails with the explanation of the grader', async () => {
    const command = 'npm run test:graded -- -t lab1/put-then-get:';
    const failed = await runChanged(command, (code) => `${code}\nthrow new Error('my mistake');\n`);
    expect([failed.status, failed.stderr]).toEqual([1, expect.stringMatching(/FAILED .*my mistake/s)]);
    expect((await project.run(command)).stderr).toMatch(/^Tests: +\d+ skipped, 1 passed/m);
  });

  test("npm test runs the student's tests, such as the example that docs/debugging.md copies", async () => {
    await project.output('cp node_modules/typekv/docs/examples/election.test.ts labs/lab2a/');
    expect(await project.run('npm test')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/^Test Suites: +3 passed/m) as string,
    });
  });

  test('the compiler of the editor knows the types of the kit', async () => {
    project.write(
      'labs/lab1/wrong.ts',
      "import type { StorageReader } from '#kit/storage';\nexport const wrong: StorageReader['get'] = 1;\n",
    );
    const { stdout } = await project.run('npx tsc -p .');
    rmSync(join(project.path, 'labs', 'lab1', 'wrong.ts'));
    expect(stdout).toMatch(
      /^labs\/lab1\/wrong\.ts\(2,14\): error TS2322: Type 'number' is not assignable to type .*\n$/,
    );
  });

  test('the grader runs every import that the editor suggests, and the editor marks what it would refuse', async () => {
    const editor = new LanguageServer(project.path);
    const [path, refused] = ['labs/lab1/raw-api.ts', "export { connect } from 'typekv';\nsetTimeout(() => 0, 1);"];
    const code = project.read(path);
    try {
      const names = await editor.suggestedImports(path);
      expect(names).toEqual(expect.arrayContaining(['typekv/kit/limits', 'node:assert']));
      expect(await editor.errors(path, refused)).toEqual([
        expect.stringMatching(/^1: Cannot find module 'typekv'/),
        expect.stringMatching(/^2: .*use runtime.setTimer/s),
      ]);
      expect(await editor.errors('labs/lab1/raw-api.test.ts', refused)).toEqual([]);
      project.write(path, code + names.map((name) => `import '${name}';\n`).join(''));
      expect(await project.output('npx typekv grade lab1 --test put-then-get')).not.toContain('type error');
    } finally {
      editor.close();
      project.write(path, code);
    }
  });

  test("a click leads to the source of given code and to the student's files, never to a copy", async () => {
    const editor = new LanguageServer(project.path);
    const given = (path: string): string => `node_modules/typekv/${path}`;
    const caller = given('cluster/raft/handle-message.ts');
    try {
      const definitions = [
        ['labs/lab1/raw-api.ts', 'Storage,', given('kit/storage.ts')],
        ['labs/lab2b/partition.test.ts', 'check', given('grader/lab/index.ts')],
        [caller, 'handleAppend(', 'labs/lab2a/replication.ts'],
      ] as const;
      for (const [path, word, target] of definitions)
        expect(await editor.targets('definition', path, word)).toEqual([target]);
      expect(await editor.errors(caller, project.read(caller))).toEqual([]);
      expect(await editor.targets('references', 'labs/lab2a/replication.ts', 'handleAppend(')).toContain(caller);
      for (const click of ['implementation', 'references'] as const) {
        const files = await editor.targets(click, given('kit/storage.ts'), 'Storage {');
        expect(files).toContain('labs/lab1/standalone-storage.ts');
        expect(files.filter((file) => /typekv\/(?:labs|reference|dist|grader)\//.test(file))).toEqual([]);
      }
    } finally {
      editor.close();
    }
  });

  test("the student's tests and scripts run the language of solutions", async () => {
    const files = {
      'labs/lab1/modern.ts': `import { TypeKVError } from '#kit/errors'; import * as errors from 'typekv/kit/errors';
        export { rawGet } from './raw-api.js';
        const same = <Method>(method: Method, _: ClassMethodDecoratorContext) => method;
        export const seen = new Map<string, boolean>();
        class Reader { @same close() { seen.getOrInsert('closed', TypeKVError === errors.TypeKVError); } }
        { using _ = new Reader(); }`,
      'labs/lab1/modern.test.ts':
        "import { seen } from './modern'; test('', () => expect(seen.get('closed')).toBe(true));",
      'scripts/modern.ts': "import { seen } from '#labs/lab1/modern'; console.log(String(seen.get('closed')));",
    };
    for (const [path, text] of Object.entries(files)) project.write(path, text);
    const { stdout, stderr } = await project.run('npx jest modern && npx ts-node scripts/modern.ts');
    for (const path of Object.keys(files)) rmSync(join(project.path, path));
    expect([stdout, stderr]).toEqual(['true\n', expect.stringMatching(/^Tests: +1 passed/m)]);
  });

  test('with "type": "module", a script and each command say what to remove, and a grade still works', async () => {
    const original = project.read('package.json');
    project.write('package.json', JSON.stringify({ ...(JSON.parse(original) as object), type: 'module' }));
    try {
      project.write('scripts/module.ts', "import '#labs/lab1/raw-api';");
      const script = await project.run('npx ts-node scripts/module.ts');
      const grade = await project.run('npx typekv grade lab1 --seeds 1');
      for (const { stderr } of [script, grade]) expect(stderr).toContain('Remove "type": "module"');
      expect(grade.stdout).toContain('105 of 105 points');
    } finally {
      project.write('package.json', original);
      rmSync(join(project.path, 'scripts', 'module.ts'));
    }
  });

  test('a cluster runs the solution; kv and the scripts of the pages use it', async () => {
    await project.output(`npx typekv cluster --detach --directory .cluster --base-port ${await freePorts(3)}`);
    try {
      expect(pageScripts().length).toBeGreaterThan(1);
      for (const { file, code, output } of pageScripts()) {
        project.write(file, code);
        expect(await project.output(`npx ts-node ${file}`)).toBe(output);
      }
      expect(await project.output('npx typekv kv put greeting hello && npx typekv kv get greeting')).toBe(
        'OK\nhello\n',
      );
    } finally {
      await project.output('npx typekv cluster stop');
    }
  });
});

test("update adds scripts and hints to a project of an earlier release, and keeps the student's", async () => {
  const given = JSON.parse(project.read('.typekv/given-files.json')) as Record<string, string>;
  const { scripts: _, ...withoutScripts } = JSON.parse(given['package.json']!) as { scripts: object };
  project.write(
    '.typekv/given-files.json',
    JSON.stringify({ ...given, 'package.json': JSON.stringify(withoutScripts) }),
  );
  project.write('package.json', JSON.stringify({ ...withoutScripts, scripts: { mine: 'echo' } }, null, 2));
  project.write('labs/lab2b/propose.ts', given['labs/lab2b/propose.ts']!);
  await project.output('npx typekv update --no-install --guided');
  expect(project.read('labs/lab2b/propose.ts')).toContain('@hint');
  const { scripts } = JSON.parse(project.read('package.json')) as { scripts: object };
  expect(Object.keys(scripts)).toEqual(['mine', 'grade', 'test', 'test:graded', 'docs']);
});

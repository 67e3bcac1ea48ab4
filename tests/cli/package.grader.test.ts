/**
 * Goal: TypeKV works as a dependency that npm installs from a git URL, for programs and on the command line. Method:
 * commit the files of the checkout into a new repository, and install it in an empty folder.
 */
import { spawn } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';

import { unzipSync } from 'fflate';

import { EXIT } from '#cli/exit-codes';
import { gradescopePolicy } from '#teach/course/gradescope-policy';
import { DUE, LATE, assignmentWith } from '#teach/course/testing/sample-assignment';
import { SECRET, sampleLab, writeCourse } from '#teach/own-tests/testing/sample-course';
import { PROJECT_ROOT } from '#grader/root';
import { freePorts } from '#server/supervisor/free-ports';

import { missingNamedFiles } from './testing/named-files';
import { type Ended, ended } from './testing/run-typekv';
import { TYPEKV_OF_CHECKOUT, UserFolder, pageScripts } from './testing/user-folder';

const temporary = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-package-')));
const program = temporary.folder('program');
const home = join(program.path, 'node_modules', 'typekv');

beforeAll(async () => {
  const git = `git --git-dir=typekv.git --work-tree="${PROJECT_ROOT}" -c user.name=Test -c user.email=test@example.com`;
  await temporary.output(
    `git init --quiet --bare typekv.git && ${git} add --all && ${git} commit --quiet --message TypeKV`,
  );
  program.write('package.json', '{ "private": true }');
  await program.output(
    `npm install --prefer-offline --no-audit --allow-git=root "git+file://${temporary.path}/typekv.git"`,
  );
});

afterAll(() => rmSync(temporary.path, { recursive: true }));

const NPM_THAT_UNPACKS = `#!/bin/sh
set -e
mkdir -p node_modules/typekv node_modules/.bin
tar -xzf typekv.tgz --strip-components=1 -C node_modules/typekv
ln -s ../typekv/typekv node_modules/.bin/typekv
`;

/** The files that a package was installed with. */
function filesOf(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const names = files.map(({ parentPath, name }) => relative(folder, join(parentPath, name)));
  return names.filter((name) => !/^(?:\.cache|node_modules)\//.test(name)).sort();
}

describe('with a cluster', () => {
  beforeAll(async () => {
    await program.output(`npx typekv cluster --detach --solution reference --base-port ${await freePorts(3)}`);
  });
  afterAll(() => program.run('npx typekv cluster stop'));

  test('the example of the pages type-checks in strict mode, and runs as an ES module and with CommonJS', async () => {
    const { code, output } = pageScripts().find(({ file }) => file === 'scripts/transfer.ts')!;
    // The compiler turns the first file into an ES module, and the second into a CommonJS module.
    for (const name of ['transfer.mts', 'transfer.cts']) program.write(name, code);
    await program.output('npx tsc --strict --target es2022 --module nodenext --types node transfer.mts transfer.cts');
    for (const name of ['transfer.mjs', 'transfer.cjs']) expect(await program.output(`node ${name}`)).toBe(output);
  });

  test.each(pageScripts())('ts-node runs $file of the pages in a checkout', async ({ file, code, output }) => {
    const scripts = new UserFolder(join(PROJECT_ROOT, '.cache', 'page-scripts'));
    scripts.write(file, code);
    // `connect()` finds the cluster in the working directory.
    const command = `node -C reference "${require.resolve('ts-node/dist/bin.js')}" "${join(scripts.path, file)}"`;
    expect(await program.output(command)).toBe(output);
  });

  test('the command line runs in the folder of the project', async () => {
    expect(await program.output('npx typekv kv put greeting hello')).toBe('OK\n');
    expect(await program.output('npx typekv kv get greeting')).toBe('hello\n');
    await program.output('npx typekv kv delete greeting');
    const { port } = JSON.parse(program.read('.cluster/control.json')) as { port: number };
    const script = await fetch(`http://127.0.0.1:${port}/script.js`);
    expect([script.status, (await script.text()).length > 10_000]).toEqual([200, true]);
  });
});

test('grade runs the reference, and the folder labs/ of the project', async () => {
  const grade = 'npx typekv grade lab1 --test put-then-get';
  expect(await program.output(`${grade} --solution reference`)).toContain('3 of 3 points');
  expect(await program.run(grade)).toMatchObject({
    status: EXIT.usage,
    stderr: expect.stringContaining('npx typekv init') as string,
  });

  cpSync(join(home, 'labs'), join(program.path, 'labs'), { recursive: true });
  expect(await program.run(`${grade} --no-type-check`)).toMatchObject({ status: EXIT.pointsLost, stderr: '' });
  expect(readdirSync(join(program.path, 'reports')).filter((name) => name.endsWith('.html'))).toHaveLength(1);
});

describe('the archive for Gradescope', () => {
  let autograder: string;

  /**
   * Imitate the folder in which Gradescope runs the scripts. A fake npm only unpacks TypeKV, which then uses the
   * project's installed packages.
   */
  async function setUp(words: string): Promise<void> {
    autograder = join(program.path, 'autograder');
    rmSync(autograder, { recursive: true, force: true });
    const [source, bin] = ['source', 'bin'].map((name) => join(autograder, name)) as [string, string];
    for (const folder of [source, bin]) mkdirSync(folder, { recursive: true });
    await program.output(`npx typekv gradescope ${words} --out autograder.zip`);
    const files = unzipSync(readFileSync(join(program.path, 'autograder.zip')));
    for (const [name, bytes] of Object.entries(files)) writeFileSync(join(source, name), bytes);
    writeFileSync(join(bin, 'npm'), NPM_THAT_UNPACKS, { mode: 0o755 });
    expect(await script('setup.sh')).toMatchObject({ status: 0, stdout: expect.stringContaining('lab4c') as string });
  }

  beforeAll(() => setUp('lab1 --test put-then-get'));

  function script(name: string): Promise<Ended> {
    const env = { PATH: `${join(autograder, 'bin')}:${process.env['PATH']}`, AUTOGRADER: autograder };
    return ended(spawn('bash', [join(autograder, 'source', name)], { cwd: autograder, env }));
  }

  /** Grades a submission. @returns the exit code, and what Gradescope reads */
  async function gradeSubmission(fill: (folder: string) => void): Promise<[number | null, string]> {
    const submission = join(autograder, 'submission');
    rmSync(submission, { recursive: true, force: true });
    mkdirSync(submission);
    fill(submission);
    const { status } = await script('run_autograder');
    const results = join(autograder, 'results', 'results.json');
    return [status, existsSync(results) ? readFileSync(results, 'utf8') : ''];
  }

  test('its edition has the same bytes as the one that a checkout packs, and nothing for instructors', async () => {
    await program.output(`${TYPEKV_OF_CHECKOUT} pack --out edition.tgz`);
    const edition = readFileSync(join(program.path, 'edition.tgz'));
    expect(edition.equals(readFileSync(join(autograder, 'source', 'typekv.tgz')))).toBe(true);
    const packed = filesOf(join(autograder, 'source', 'node_modules', 'typekv'));
    expect(packed).toContain('dist/site/lab1.html');
    expect(packed.filter((name) => /^(?:dist\/)?teach\/|^reference\/.*\/|instructors|lectures/.test(name))).toEqual([]);
  });

  test('its edition offers no command for instructors, and says how to hand in', async () => {
    const typekv = `node "${join(autograder, 'source', 'node_modules', 'typekv', 'typekv')}"`;
    expect(await program.output(`${typekv} --help`)).not.toMatch(/instructors|pack |gradescope/);
    expect(await program.run(`${typekv} pack --out handin.tgz`)).toMatchObject({
      status: EXIT.usage,
      stderr: expect.stringContaining('npx typekv docs start#hand-in') as string,
    });
  });

  test('a solution gets its points, and a failure has a command for the project of the student', async () => {
    const [status, results] = await gradeSubmission((folder) =>
      cpSync(join(home, 'reference'), join(folder, 'my-kv', 'labs'), { recursive: true }),
    );
    expect([status, JSON.parse(results)]).toMatchObject([0, { score: 3, tests: [{ score: 3, max_score: 3 }] }]);
    const [, failed] = await gradeSubmission((folder) => cpSync(join(home, 'labs'), folder, { recursive: true }));
    expect(JSON.parse(failed)).toMatchObject({ score: 0 });
    expect(failed).toContain('npx typekv grade lab1 --test put-then-get --seed 1\\n');
  });

  test('with a course file, the score has its weight and its penalty; without a time there is no result', async () => {
    const policy = join(autograder, 'source', 'policy.json');
    const metadata = join(autograder, 'submission_metadata.json');
    const solve = (folder: string): void => cpSync(join(home, 'reference'), folder, { recursive: true });
    cpSync(join(home, 'dist', 'teach', 'apply-course.js'), join(autograder, 'source', 'apply-course.js'));
    writeFileSync(policy, JSON.stringify(gradescopePolicy(assignmentWith(...DUE, LATE))));
    try {
      expect(await gradeSubmission(solve)).toEqual([3, '']);
      writeFileSync(metadata, JSON.stringify({ created_at: '2027-03-29T03:00:00.365935-07:00', users: [] }));
      const [status, results] = await gradeSubmission(solve);
      expect([status, JSON.parse(results)]).toMatchObject([0, { score: 18, tests: [{ score: 20, max_score: 20 }] }]);
      const previous = [{ submission_time: '2027-03-29T03:00:00-07:00', score: '18.0' }];
      writeFileSync(metadata, JSON.stringify({ created_at: '2027-04-09T03:00:00Z', previous_submissions: previous }));
      const [, tooLate] = await gradeSubmission((folder) => mkdirSync(join(folder, 'lab 1')));
      expect(JSON.parse(tooLate)).toMatchObject({ score: 18 });
    } finally {
      rmSync(policy);
    }
  });

  test('a student with misplaced files reads where they belong; a failure of the machine is no result', async () => {
    const [status, results] = await gradeSubmission((folder) => mkdirSync(join(folder, 'lab 1')));
    expect([status, JSON.parse(results)]).toMatchObject([
      0,
      { score: 0, output: expect.stringContaining('no lab1/') as string },
    ]);
    expect(await gradeSubmission(() => undefined)).toEqual([2, '']);
    renameSync(join(autograder, 'source', 'node_modules'), join(autograder, 'source', 'lost'));
    const [code, nothing] = await gradeSubmission((folder) => cpSync(join(home, 'labs'), folder, { recursive: true }));
    expect([code === 0, nothing]).toEqual([false, '']);
  });

  test('it grades the bare files of an own lab, and has no solution, mutant or answer of it', async () => {
    const course = temporary.folder('course').path;
    await setUp(`--course "${writeCourse(course, sampleLab())}"`);
    const source = join(autograder, 'source');
    const edition = join(source, 'node_modules', 'typekv');
    expect(filesOf(edition).filter((name) => readFileSync(join(edition, name)).includes(SECRET))).toEqual([]);
    const [status, results] = await gradeSubmission((folder) =>
      cpSync(join(course, 'add-one', 'solution'), folder, { recursive: true }),
    );
    expect([status, JSON.parse(results)]).toMatchObject([0, { score: 7 }]);
  });
});

test('debug writes a page with the code of the project', async () => {
  await program.output(
    'npx typekv debug lab1 --test acknowledged-survives-crash --solution reference --output debugger.html',
  );
  expect(program.read('debugger.html')).toContain('/typekv/labs/lab1/raw-api.ts');
});

test('every name of the kit in the stubs has its source and its types in the package', () => {
  const stubs = filesOf(home).filter((name) => name.startsWith('labs/'));
  const names = stubs.flatMap((name) =>
    [...readFileSync(join(home, name), 'utf8').matchAll(/#(kit\/[\w/-]+)/g)].map(([, file]) => file!),
  );
  const opened = [...new Set(names)].flatMap((name) => [`${name}.ts`, join('dist', `${name}.d.ts`)]);
  expect(opened.length).toBeGreaterThan(30);
  expect(opened.filter((file) => !existsSync(join(home, file)))).toEqual([]);
});

test.each([
  ['kv.js', 'commander'],
  ['report-page.js', 'd3-zoom'],
  ['debugger-worker.js', 'sucrase'],
  ['site/assets/playground/page.js', '@codemirror/view'],
  ['teach/read-submission.js', 'yauzl'],
])('the bundle %s has the licence of %s', (file, name) => {
  expect(
    readFileSync(join(home, 'dist', file), 'utf8')
      .match(/^Licence of .*/gm)
      ?.join(),
  ).toContain(name);
});

test('the package writes the same slides as a checkout', async () => {
  await program.output(`npx typekv lectures --out installed && ${TYPEKV_OF_CHECKOUT} lectures --out checkout`);
  const page = (folder: string): string => readFileSync(join(program.path, folder, '01-storage.html'), 'utf8');
  expect(page('installed')).toBe(page('checkout'));
});

test('the package has every file that its package.json names', () => {
  expect(missingNamedFiles(home)).toEqual([]);
});

test('the package has no tests, no mutants, and no commands for work on TypeKV itself', async () => {
  const examples = join('docs', 'examples');
  const isOfCheckout = (name: string): boolean =>
    /\.test\.ts$|\.mutants$|^dist.labs/.test(name) && dirname(name) !== examples;
  expect(filesOf(home).filter(isOfCheckout)).toEqual([]);
  expect(await program.output('npx typekv --help')).not.toMatch(/zoo|stubs/);
  expect(await program.output('npx typekv parts')).toContain('lab4c');
  const refused = await program.run('npx typekv parts --check');
  expect(refused).toMatchObject({
    status: EXIT.usage,
    stderr: expect.stringContaining('only in a checkout') as string,
  });
});

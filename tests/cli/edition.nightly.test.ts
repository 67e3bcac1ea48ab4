/**
 * Goal: the edition works with every supported package manager, and can be updated from a file. Method: as in
 * `edition.grader.test.ts`. Each test here needs one more installation, or a grade with all seeds.
 */
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { afterDeadline, writeCourse } from '#teach/own-tests/testing/sample-course';

import { STUDENT, copySolution, installEditionForTests, installManager } from './testing/installed-edition';
import { TYPEKV_OF_CHECKOUT, UserFolder, pageScripts } from './testing/user-folder';

jest.setTimeout(900_000);

const { student, project, home } = STUDENT;

installEditionForTests();
beforeAll(copySolution);

test('npm run grade lab2b prints all its points', async () => {
  expect(await project.output('npm run grade lab2b')).toMatch(/^35 of 35 points/m);
});

test.each([
  ['npm@10', 'npm install --prefer-offline', 'npm'],
  ['pnpm@12', 'pnpm install', 'pnpm'],
])('with %s, a project is installed, graded and tested', async (version, install, manager) => {
  const other = new UserFolder(join(student.path, `with-${manager}`), [await installManager(version)]);
  await other.output(`node "${join(home, 'typekv')}" init . --no-install --from "${project.path}"`);
  await other.output(install);
  expect(await other.output(`${manager} run grade lab4a`)).toMatch(/^20 of 20 points/m);
  await other.output(`${manager} test`);
  const { file, code, output } = pageScripts().find((script) => script.code.includes('#cluster/'))!;
  other.write(file, code);
  expect(await other.output(`${manager} exec ts-node ${file}`)).toBe(output);
});

describe('an update to an edition with the reference of lab1', () => {
  let written: string;
  let printed: string;

  /** Make the project look as if it came from an earlier release, in which one function had a different signature. */
  beforeAll(async () => {
    const given = JSON.parse(project.read('.typekv/given-files.json')) as Record<string, string>;
    const withOldSignature = (code: string): string =>
      code.replace('rawGet(storage: Storage,', 'rawGet(store: Storage,');
    given['labs/lab1/raw-api.ts'] = withOldSignature(given['labs/lab1/raw-api.ts']!);
    project.write('.typekv/given-files.json', JSON.stringify(given));
    written = withOldSignature(project.read('labs/lab1/raw-api.ts'));
    project.write('labs/lab1/raw-api.ts', written);
    const test = 'course/tests/large-value.ts';
    student.write(test, student.read(test).replace('points: 5', 'points: 6'));
    writeCourse(join(student.path, 'course'), afterDeadline({ 'course.yml': student.read('course/course.yml') }));
    const options = '--reveal lab1 --course course/course.yml';
    await student.output(`${TYPEKV_OF_CHECKOUT} pack ${options} --out typekv-2.tgz`);
    printed = await project.output('npx typekv update ../typekv-2.tgz');
  });

  test('leaves a written function whose stub has a new signature, and writes the new stub beside it', () => {
    expect(printed).toContain('labs/lab1/raw-api.ts: you and the newer TypeKV changed rawGet. Yours stays.');
    expect(project.read('labs/lab1/raw-api.ts')).toBe(written);
    expect(project.read('labs/lab1/raw-api.ts.new')).toBe(project.read('node_modules/typekv/labs/lab1/raw-api.ts'));
  });

  test("brings the new version of the instructor's public test", async () => {
    expect(await project.output('npx typekv grade lab1 --test large-value --solution reference')).toMatch(
      /^6 of 6 points/m,
    );
  });

  test('lets the student assume only the revealed part', async () => {
    expect(
      await project.output('npx typekv grade lab2b --assume lab1 --test restart --seed 1 --no-type-check'),
    ).toContain('pass');
    const message =
      '--assume lab2a: this edition of the course has no reference solution of lab2a. ' +
      'The part must be in your solution.\n';
    expect(await project.run('npx typekv grade lab2b --assume lab2a')).toMatchObject({
      status: EXIT.usage,
      stderr: message,
    });
  });
});

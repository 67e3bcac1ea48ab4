import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { commandsIn, fileOf, whyNotInProject } from './commands';
import { makeProgram } from './program';

const ofProject = Object.keys(commandsIn('students'));
const others = Object.keys(commandsIn('checkout')).filter((name) => !ofProject.includes(name));

test('the help has a group per kind of user and a line of at most 80 columns per command', () => {
  const program = makeProgram(() => undefined, []).configureHelp({ helpWidth: Infinity });
  const lines = program.helpInformation().trimEnd().split('\n');
  expect(lines.filter((line) => line.startsWith('Commands'))).toEqual(
    ['students', 'instructors', 'operators', 'contributors'].map((users) => `Commands for ${users}:`),
  );
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('the help ends with a first step whose command a project has, too', () => {
  const help = makeProgram(() => undefined, []).helpInformation();
  expect(ofProject).toContain(/Run: npx typekv (\w+).*\n$/.exec(help)?.[1]);
});

test('a project has no commands of instructors, and each of them says how to hand in', () => {
  expect(others).toEqual(expect.arrayContaining(['class', 'worker', 'pack', 'gradescope']));
  expect(whyNotInProject('pack')).toBe(
    'pack is for instructors, and this edition is for students; to hand in your work, read: docs/start.md#hand-in',
  );
});

test('a command is refused in a project exactly if the project does not have it', () => {
  expect(others.filter((name) => whyNotInProject(name) === undefined)).toEqual([]);
  expect(ofProject.filter((name) => whyNotInProject(name) !== undefined)).toEqual([]);
});

test('the package leaves out the files of exactly the commands for contributors', () => {
  const { files } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as {
    files: readonly string[];
  };
  const isPacked = (name: string): boolean =>
    files.some((folder) => fileOf(name, 'instructors').startsWith(`#${folder}/`));
  expect(Object.keys(commandsIn('checkout')).filter(isPacked)).toEqual(Object.keys(commandsIn('instructors')));
});

/**
 * A small course in the middle of its term: a course file with an own lab, a roster, and what `class`, `term` and
 * `exam` have written. The recorder makes it with a release, and a test continues it with the current code.
 */
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

import { EXIT } from '#cli/exit-codes';

import { CheckoutProgram } from './checkout-program';

/** The folder of a release that has the course. Releases before version 0.4.0 have none. */
export const COURSE_FOLDER = 'course';

const SETTINGS = '--course course.yml --roster roster.csv';

/** The commands of the course. They run in its folder, and `class` also needs the hand-ins. */
export const COURSE_COMMANDS = {
  class: `class ${SETTINGS} --seeds 1 --workers 1 --allow-no-sandbox --out grades`.split(' '),
  term: `term grades ${SETTINGS} --out term`.split(' '),
  exam: 'exam grades --parts lab4a --seed 4815162342 --workers 1 --allow-no-sandbox --out exam'.split(' '),
};

/** The lab has a private type of messages, because its stubs depend on the release. */
const SOLUTION = {
  'greet.ts': `import type { Node } from 'typekv/kit/node';

import type { Message } from './messages';

export function greeting(name: string): string {
  return 'Hello, ' + name;
}

export function greet(node: Node<Message>, name: string): void {
  node.send(name, { text: greeting(name) });
}
`,
  'messages.ts': 'export type Message = { text: string };\n',
};

const testOf = (id: string, name: string): string => `import { check, test } from 'typekv/lab';

import { greeting } from './solution/greet';

test('It greets ${name}', { id: '${id}', points: 5, seeds: 1 }, async () => {
  check('Greeting', { what: 'the greeting', expected: 'Hello, ${name}', found: greeting('${name}') });
});
`;

const below = (folder: string, files: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

/** The third student of the roster has not handed in yet. */
const FILES = {
  'course.yml': `timezone: UTC
guesses: false
late-budget: 2 days
labs: [greet]
assignments:
  versions:
    parts: { lab4a: 20, greet: 5 }
    deadline: 2020-03-12 23:59
    undated: on-time
    late: { grace: 15 minutes, penalty: 10%, max-penalty: 20%, last-day: 3, max-budget: 1 day }
    tests: [{ file: greet/hidden.ts, hidden: true }]
    students:
      student-2: { extension: 2 days, add: -1, reason: A sample of points by hand. }
`,
  'roster.csv': `name,email\n${[1, 2, 3].map((n) => `student-${n},student-${n}@example.edu\n`).join('')}`,
  'greet/lab.md': '# Greet\n\n## Greeting\n\nGreet a node by its name.\n',
  'greet/tests.ts': testOf('first', 'one'),
  'greet/hidden.ts': testOf('second', 'two'),
  ...below('greet/solution', SOLUTION),
  ...below('hand-ins/student-1/labs/greet', SOLUTION),
  ...below('hand-ins/student-2/labs/greet', SOLUTION),
};

/** Large files that no later run reads: the pages of `class` and `term`, and the copies of code behind a key. */
const NOT_RECORDED = /^(?:grades|term)[/\\].*\.html$|^exam[/\\](?:runs|index\.html)$/;

/**
 * Runs the course with the TypeKV in `root`.
 * @param folder a temporary folder
 * @param target gets the files, in which the folder of the course has the name `/course`
 */
export async function recordCourse(root: string, folder: string, target: string): Promise<void> {
  const home = join(realpathSync(folder), COURSE_FOLDER);
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), text);
  }
  const isSource = (file: string): boolean => !file.endsWith('.test.ts');
  for (const key of ['student-1', 'student-2'])
    cpSync(join(root, 'reference/lab4a'), join(home, 'hand-ins', key, 'labs/lab4a'), {
      recursive: true,
      filter: isSource,
    });
  const typekv = new CheckoutProgram(root, home);
  await typekv.run([...COURSE_COMMANDS.class, 'hand-ins']);
  await typekv.run(COURSE_COMMANDS.term, EXIT.failed);
  await typekv.run(COURSE_COMMANDS.exam);
  const record = join(home, 'grades/.finished/_class.json');
  writeFileSync(record, readFileSync(record, 'utf8').replaceAll(JSON.stringify(home).slice(1, -1), '/course'));
  cpSync(home, target, { recursive: true, filter: (file) => !NOT_RECORDED.test(relative(home, file)) });
}

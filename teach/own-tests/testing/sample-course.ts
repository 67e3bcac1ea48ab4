/** Writes course files with tests of an instructor, for tests. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { makeFolder } from '#server/system/make-folder';

/** A text that only the hidden files of the sample course have, in their names and in their code. */
export const SECRET = 'hidden-marker-5e1f';

/** Writes files into `folder`, and returns the path of `course.yml`. */
export function writeCourse(folder: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    makeFolder(dirname(join(folder, path)));
    writeFileSync(join(folder, path), text);
  }
  return join(folder, 'course.yml');
}

/**
 * The source of a test of lab1.
 * @param options the source of further options, which replace the default ones
 * @param body the statements of the test, on line 3
 */
export function testSource(name: string, options = '', body = ''): string {
  return `import { check, test } from 'typekv/lab';
test('A title', { part: 'lab1', id: '${name}', seeds: 1, ${options} }, async (world) => {
  ${body}
});
`;
}

/**
 * The example of `docs/course-file.md`: its course file, and its public test `lab1/large-value` with 5 points. The
 * hidden test `lab1/overwrite` has 7 points and a helper file.
 */
export function sampleCourse(): Readonly<Record<string, string>> {
  const page = readFileSync(join(PROJECT_ROOT, 'docs', 'course-file.md'), 'utf8');
  const section = page.slice(page.indexOf('## Your own tests'));
  const block = (language: string): string => new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(section)![1]!;
  return {
    'course.yml': block('yaml'),
    'tests/large-value.ts': block('ts'),
    'tests/exam.ts': `// ${SECRET}
import { rounds } from './${SECRET}';
${testSource(
  'overwrite',
  'points: 7',
  `const [store, client] = [world.standaloneStore(), world.client()];
  for (const value of rounds) await client.call(store, 'put', { key: 'key', value });
  const [found, expected] = [await client.call(store, 'get', { key: 'key' }), rounds.at(-1)];
  check('Requests', { what: 'the value', expected, found, at: store });`,
)}`,
    [`tests/${SECRET}.ts`]: `export const rounds = ['a', 'b']; export const unused = '${SECRET}';`,
  };
}

/** Gives the assignment `store` a deadline that is over, so that its part can be revealed. */
export function afterDeadline(course: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return { ...course, 'course.yml': course['course.yml']!.replace('  store:\n', '$&    deadline: 2001-01-01 12:00\n') };
}

/**
 * A course with the own lab `add-one`, which has 7 points, and the assignment `a`. `SECRET` is in every file of the lab
 * that students must not get.
 */
export function sampleLab(): Readonly<Record<string, string>> {
  return {
    'course.yml': 'timezone: UTC\nlabs: [add-one]\nassignments: { a: { parts: [add-one] } }\n',
    'add-one/lab.md': `# Add one\n\n## Sum\n\nAdd.\n\n<details class="answer">\n\n${SECRET}\n\n</details>\n`,
    'add-one/solution/step.ts': '/** @given */\nexport const STEP = 1;\n',
    'add-one/solution/add.ts': `export function add(to: number, step: number): number {
  return to + step; // ${SECRET}
}
`,
    'add-one/solution/design.ts': `export const design = '${SECRET}';\n`,
    'add-one/mutants/notes.txt': SECRET,
    'add-one/tests.ts': `import { check, test } from 'typekv/lab';
import { add } from './solution/add';
import { STEP } from './solution/step';
test('It adds one', { id: 'adds', points: 7, seeds: 1 }, async () => {
  check('Sum', { what: 'the sum', expected: 2, found: add(1, STEP) });
});
`,
  };
}

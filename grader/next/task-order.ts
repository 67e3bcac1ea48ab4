import type { Course } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { testsOf } from '#grader/catalogue/suites';

import type { Block } from './markdown-blocks';
import { type Section, blocksBelow, isTaskHeading, sectionsOf } from './outline';
import { codeIn } from './page-section';

/** A task of a page. Its blocks include those of its subsections. */
export interface TaskSection extends Section {
  /** The blocks before its first subsection. They name its files and functions; its rules may also name others. */
  readonly opening: readonly Block[];
  /** The index of the line after it. */
  readonly end: number;
}

export function tasksOn(page: string): readonly TaskSection[] {
  const sections = sectionsOf(page);
  return sections.filter(isTaskHeading).map((task) => {
    const next = sections.find(({ level, begin }) => begin > task.begin && level <= task.level);
    return { ...task, blocks: blocksBelow(page, task), opening: task.blocks, end: next?.begin ?? Infinity };
  });
}

/** The position of the test's task on the page of its part: see `taskOf`. Without the page, all tests have the same. */
export function taskOfTest(id: string, course: Course): number {
  return taskOf(course.suiteOfTest(id)!.readPage(), id, testsBeside(id, course));
}

/** The heading of the test's task: `Task 1: the storage`. `undefined` if no task names the test. */
export function taskHeading(id: string, course: Course): string | undefined {
  return tasksOn(course.suiteOfTest(id)!.readPage())[taskOfTest(id, course)]?.text;
}

/** The paragraph in which the test's task says what its own tests do not check. `undefined` if it has none. */
export function testedLater(id: string, course: Course): string | undefined {
  const task = tasksOn(course.suiteOfTest(id)!.readPage())[taskOfTest(id, course)];
  return task?.blocks.find(({ text }) => text.startsWith('Tested later:'))?.text;
}

/**
 * Returns the position of a test's task on a page. The most exact way to name the test decides:
 *
 * 1. a command with its whole name: `npx typekv grade lab1 --test scan-bounds`;
 * 2. its name as inline code. This counts less, because a field may have the same name;
 * 3. a command with a piece of its id: `--test scan`;
 * 4. a command without `--test`.
 *
 * If several tasks name it in the same way, it belongs to the first one. A test that no task names comes last.
 *
 * @param id the test's id, for example `lab1/scan-bounds`
 * @param tests those of the test's part. As in a grade, the whole name of one of them selects no other test
 */
export function taskOf(page: string, id: string, tests: readonly Pick<GradedTest, 'id'>[]): number {
  const [part = '', name = ''] = id.split('/');
  const isPiece = (text: string): boolean => tests.every((test) => ![text, `${part}/${text}`].includes(test.id));
  const tasks = tasksOn(page).map((task) => ({ code: codeIn(task.blocks), commands: gradeCommands(task, part) }));
  const positions = [
    tasks.findIndex(({ commands }) => commands.flat().some((text) => text === name || text === id)),
    tasks.findIndex(({ code }) => code.includes(name)),
    tasks.findIndex(({ commands }) => commands.flat().some((text) => id.includes(text) && isPiece(text))),
    tasks.findIndex(({ commands }) => commands.some((texts) => texts.length === 0)),
  ];
  return positions.find((position) => position >= 0) ?? tasks.length;
}

/** The tests of the part that has the test `id`. */
export function testsBeside(id: string, course: Course): readonly GradedTest[] {
  const suite = course.suiteOfTest(id);
  return suite === undefined ? [] : testsOf(suite, course);
}

/** For each command in the code blocks of a task that grades the part, the values of its options `--test`. */
export function gradeCommands({ blocks }: Section, part: string): readonly (readonly string[])[] {
  return blocks
    .flatMap(({ kind, text }) => (kind === 'code' ? text.split('\n') : []))
    .filter((line) => /^(?:\$ )?npx typekv grade (\S+)/.exec(line.trim())?.[1] === part)
    .map((line) => [...line.matchAll(/ --test[ =]["']?([^\s"']+)/g)].map(([, text]) => text!));
}

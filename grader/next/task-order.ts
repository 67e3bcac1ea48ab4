import { suiteOfTest } from '#grader/catalogue/suite-list';
import { pageFile } from '#kit/parts';

import { readPage } from './lesson-page';

/** The position of the test's task on the page of its part: see `taskOf`. Without the page, all tests have the same. */
export function taskOfTest(id: string): number {
  return taskOf(pageOfTest(id), id);
}

/** The heading of the test's task: `Task 1: the storage`. `undefined` if no task names the test. */
export function taskHeading(id: string): string | undefined {
  return pageOfTest(id).match(/(?<=^### )Task .*/gm)?.[taskOfTest(id)];
}

function pageOfTest(id: string): string {
  return readPage(pageFile(suiteOfTest(id)!));
}

/**
 * Returns the position of the first task on a page that names a test, either in a command
 * (`npx typekv grade lab1 --test scan`) or as inline code. A command without `--test` stands for all tests of its part
 * that no task names individually. A test that no task names comes last.
 *
 * @param id the test's id, for example `lab1/scan-bounds`
 */
export function taskOf(page: string, id: string): number {
  const [part, name = ''] = id.split('/');
  const tasks = page.split(/^(?=###? )/m).filter((section) => section.startsWith('### Task '));
  const byName = tasks.findIndex(
    (task) =>
      task.includes(`\`${name}\``) ||
      [...task.matchAll(/^\$ npx typekv grade (\S+) --test (\S+)$/gm)].some(
        ([, graded, text]) => graded === part && id.includes(text!),
      ),
  );
  const named = byName < 0 ? tasks.findIndex((task) => task.includes(`\n$ npx typekv grade ${part}\n`)) : byName;
  return named < 0 ? tasks.length : named;
}

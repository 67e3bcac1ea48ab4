/** Checks that the page of a part has its layers: see "The page of a part" in tools/site/README.md. */
import type { Finding } from '#cli/checkout';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { sectionsOf } from '#grader/next/outline';
import { gradeCommands, taskOf, tasksOn } from '#grader/next/task-order';

type Problem = Omit<Finding, 'where'>;
type Test = Pick<GradedTest, 'id' | 'docsAnchor'>;

const FIRST_TASK = '## Task 1';
const HINTS = '## Hints';
const QUESTIONS = '## Questions about what you built';

const ANSWERS_MIN = 3;
const ANSWERS_MAX = 5;

/** Finds what a page lacks. Each problem continues a sentence that begins with the page's name. */
export function missingLayers(page: string, part: string, tests: readonly Test[]): readonly Problem[] {
  const [tasks, hints, questions] = [FIRST_TASK, HINTS, QUESTIONS].map((heading) => page.indexOf(`\n${heading}`)) as [
    number,
    number,
    number,
  ];
  if (!(0 <= tasks && tasks < hints && hints < questions))
    return [{ problem: 'lacks a layer', action: `add "${FIRST_TASK}", "${HINTS}" and "${QUESTIONS}", in this order` }];
  const findings = problemsOfTasks(page, part, tests);
  if (!/^<!-- generated: simulation /m.test(page.slice(0, hints)))
    findings.push({
      problem: 'has no figure in its lesson',
      action: 'add a block "<!-- generated: simulation NAME -->"',
    });
  const answers = page.slice(questions).match(/^ *<details class="answer">/gm)?.length ?? 0;
  if (answers < ANSWERS_MIN || answers > ANSWERS_MAX) {
    const action = `write ${ANSWERS_MIN} to ${ANSWERS_MAX} questions, each with a block <details class="answer">`;
    findings.push({ problem: `has the wrong number of answers (${answers})`, action });
  }
  const groups = page.slice(hints, questions).split(/^(?=### )/m);
  const links = groups
    .filter((group) => /^<details>$/m.test(group))
    .flatMap((group) => group.match(/^About: .*/m) ?? []);
  for (const { id, docsAnchor } of tests)
    if (!links.some((line) => line.includes(`](#${docsAnchor})`)))
      findings.push({
        problem: `has no hints for ${id}`,
        action: `link #${docsAnchor} in the "About:" line of a group`,
      });
  return findings;
}

/** Each task ends with a test, and no test sends a student to a section after its task. */
function problemsOfTasks(page: string, part: string, tests: readonly Test[]): Problem[] {
  const tasks = tasksOn(page);
  const untested = tasks.filter((task) => gradeCommands(task, part).length === 0);
  const explainedLater = tests.filter(({ id, docsAnchor }) => {
    const section = sectionsOf(page).find(({ anchor }) => anchor === docsAnchor);
    const task = tasks[taskOf(page, id, tests)];
    return section !== undefined && task !== undefined && section.begin >= task.end;
  });
  return [
    ...untested.map(({ text }) => ({
      problem: `has no test for "${text}"`,
      action: `end the task with a command "npx typekv grade ${part} --test NAME"`,
    })),
    ...explainedLater.map(({ id, docsAnchor }) => ({
      problem: `explains ${id} after its task`,
      action: `move #${docsAnchor} into the task, or give the test another docsAnchor`,
    })),
  ];
}

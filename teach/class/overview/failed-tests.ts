import { reasonOf } from '#grader/run/explain/reasons';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { quantity } from '#kit/quantity';
import { firstLine, isLoadError } from '#teach/class/failure-words';
import type { ClassResults, ClassTest, SubmissionFailure, SubmissionResult } from '#teach/class/results';

import { idOfTest, linkTo, linkToFailure, nameMarkup } from './frame';
import { loadErrorsMarkup } from './load-errors';
import { hasResult } from './student-table';

interface Failed {
  readonly submission: SubmissionResult;
  /** The id of the test. */
  readonly id: string;
  readonly failure: SubmissionFailure;
}

interface FailedTest {
  readonly test: ClassTest;
  readonly failed: readonly Failed[];
  /** The number of students with a result. */
  readonly count: number;
}

/** The number of tests, and of mistakes, that are shown. The rest are collapsed. */
const TESTS_SHOWN = 10;

const REASONS_SHOWN = 3;

const STUDENTS_SHOWN = 4;

/**
 * The section about failed tests, most often failed first, with the students grouped by the reason of the failure. Each
 * student's name links to the failure report.
 */
export function failedTests(results: ClassResults): string {
  const all = testsWithSections(results);
  const unfinished = unfinishedWork(results.submissions) + unloadedCode(results.submissions);
  if (all.length === 0) return unfinished || '<p>Every graded submission passes all tests.</p>';
  const items = all.map(testItem);
  const more = items.slice(TESTS_SHOWN);
  const folded =
    `<details class="more"><summary>${quantity(more.length, 'more test')}</summary>\n` +
    `${more.join('\n')}\n</details>`;
  return `${unfinished}${items.slice(0, TESTS_SHOWN).join('\n')}${more.length === 0 ? '' : `\n${folded}`}`;
}

/** The tests that `failedTests` lists, in its order. */
export function testsWithSections({ tests, submissions }: ClassResults): FailedTest[] {
  const results = resultsByTest(submissions);
  return tests
    .map((test) => ({ test, ...(results.get(test.id) ?? { failed: [], count: 0 }) }))
    .filter(({ failed }) => failed.some(hasOwnReason))
    .sort((one, other) => other.failed.length - one.failed.length);
}

function failuresOf(submission: SubmissionResult): Failed[] {
  return submission.tests.flatMap(({ id, failure }) => (failure === undefined ? [] : { submission, id, failure }));
}

/**
 * The section about broken clauses, with the one that most students break first. A student counts once for a clause,
 * however many tests it fails. `undefined` if no failure has one.
 */
export function commonMistakes({ submissions }: ClassResults): string | undefined {
  const failed = submissions
    .filter(({ state }) => state === 'graded')
    .flatMap((submission) => {
      const failures = failuresOf(submission);
      const clauses = failures.map(({ failure }) => failure.clause);
      return failures.filter(({ failure: { clause } }, i) => clause !== undefined && clauses.indexOf(clause) === i);
    });
  const items = groupsOf(failed).map(reasonItem);
  if (items.length === 0) return undefined;
  const more = items.slice(TESTS_SHOWN);
  const folded = `<details class="more"><summary>${quantity(more.length, 'more mistake')}</summary>
<ul>${more.join('')}</ul></details>`;
  return `<article><ul>${items.slice(0, TESTS_SHOWN).join('')}</ul>${more.length === 0 ? '' : folded}</article>`;
}

/** A stub fails many tests, and says nothing about any of them. */
function isOfStub({ rule }: SubmissionFailure): boolean {
  return rule === 'not implemented';
}

/** Whether the failure says something about its test. */
function hasOwnReason({ failure }: Failed): boolean {
  return !isOfStub(failure) && !isLoadError(failure);
}

/** Names each student whose code does not load once, with the error. Empty if there is none. */
function unloadedCode(submissions: readonly SubmissionResult[]): string {
  const items = submissions.flatMap((submission) => {
    const errors = loadErrorsMarkup(submission);
    const name = linkTo(`${submission.folder}/index.html`, nameMarkup(submission.name));
    return errors === '' ? [] : `<li>${name}${errors}</li>`;
  });
  return items.length === 0 ? '' : `<article><h3>Code that does not load</h3>\n<ul>${items.join('')}</ul></article>\n`;
}

/** Names each student who has handed in a stub once. Empty if there is none. */
function unfinishedWork(submissions: readonly SubmissionResult[]): string {
  const students = submissions.flatMap(
    (submission) => failuresOf(submission).find(({ failure }) => isOfStub(failure)) ?? [],
  );
  if (students.length === 0) return '';
  return `<article><h3>Unfinished work</h3>
<ul><li><p class="reason"><strong>not implemented</strong> Tests that only stubs fail are not listed below.</p>
${studentList(students)}</li></ul></article>\n`;
}

/** Counts the same results as the table shows, even those of a submission without a grade. */
function resultsByTest(submissions: readonly SubmissionResult[]): ReadonlyMap<string, Omit<FailedTest, 'test'>> {
  const results = new Map<string, { failed: Failed[]; count: number }>();
  for (const submission of submissions) {
    for (const { id, failure } of submission.tests.filter(hasResult)) {
      const result = results.get(id) ?? { failed: [], count: 0 };
      results.set(id, result);
      result.count++;
      if (failure !== undefined) result.failed.push({ submission, id, failure });
    }
  }
  return results;
}

function testItem({ test, failed, count }: FailedTest): string {
  const explained = failed.filter(hasOwnReason);
  const reasons = groupsOf(explained);
  const others = quantity(failed.length - explained.length, 'student');
  const notRun =
    explained.length === failed.length ? '' : `<li class="rest">${others} with a stub, or code that does not load</li>`;
  const more = reasons.slice(REASONS_SHOWN).reduce((sum, group) => sum + group.length, 0);
  const rest = more === 0 ? '' : `<li class="rest">${quantity(more, 'student')} with other reasons</li>`;
  return `<article id="${text(idOfTest(test.id))}">
<h3>${text(test.name)}</h3>
<p><progress max="${count}" value="${failed.length}" aria-hidden="true"></progress> \
${failed.length} of ${quantity(count, 'student')} fail${failed.length === 1 ? 's' : ''} \
<code>${text(test.id)}</code></p>
<ul>${reasons.slice(0, REASONS_SHOWN).map(reasonItem).join('')}${rest}${notRun}</ul>
</article>`;
}

/** Groups of failures with the same reason, the largest first. */
function groupsOf(failed: readonly Failed[]): Failed[][] {
  const groups = new Map<string, Failed[]>();
  for (const each of failed) {
    const reason = reasonOf({ ...each.failure, property: each.failure.rule });
    if (!groups.has(reason)) groups.set(reason, []);
    groups.get(reason)!.push(each);
  }
  return [...groups.values()].sort((one, other) => other.length - one.length);
}

/** A clause names one mistake. Different mistakes can violate one property, so there each student has a message. */
function reasonItem(group: readonly Failed[]): string {
  const { rule, clause } = group[0]!.failure;
  return `<li><p class="reason"><strong>${text(clause ?? rule)}</strong></p>
${clause === undefined ? messageList(group) : studentList(group)}</li>`;
}

function messageList(group: readonly Failed[]): string {
  const items = group.map(
    (each) => `<li class="reason">${studentLink(each)} ${text(firstLine(each.failure.message))}</li>`,
  );
  const more = items.slice(STUDENTS_SHOWN);
  const summary = `<summary>${quantity(more.length, 'more student')}</summary>`;
  const others = `<details>${summary}<ul>${more.join('')}</ul></details>`;
  return `<p class="who">${quantity(group.length, 'student')}</p>
<ul>${items.slice(0, STUDENTS_SHOWN).join('')}</ul>${more.length === 0 ? '' : others}`;
}

function studentList(group: readonly Failed[]): string {
  const shown = group.slice(0, STUDENTS_SHOWN).map(studentLink).join(', ');
  const more = group.slice(STUDENTS_SHOWN);
  const summary = `<summary>${quantity(more.length, 'more student')}</summary>`;
  const others = `<details>${summary}${more.map(studentLink).join(', ')}</details>`;
  return `<p class="who">${quantity(group.length, 'student')}: ${shown}</p>${more.length === 0 ? '' : others}`;
}

function studentLink({ submission, id, failure }: Failed): string {
  return linkToFailure(submission, { id, failure }, nameMarkup(submission.name));
}

import { whyWithheld } from '#grader/run/gates';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { latenessWords } from '#teach/class/describe';
import type { ClassResults, ClassTest, SubmissionResult, SubmissionTest } from '#teach/class/results';

import { idOfTest, linkTo, linkToFailure, nameMarkup } from './frame';

/**
 * If there are more tests than this, the table initially shows only the points per part. One column per test would be
 * unreadable, and slow to render.
 */
const TESTS_SHOWN = 60;

/**
 * The table of results: one row per student, one column per part, and a narrow column per test. Each failure links to
 * its report.
 *
 * @param withSection the ids of the tests that have a section on the page
 */
export function studentTable(results: ClassResults, withSection: ReadonlySet<string>): string {
  const columns = results.options.parts.map((part) => ({
    part,
    tests: results.tests.filter((test) => test.part === part),
  }));
  const used = columns.filter(({ tests }) => tests.length > 0);
  const hasScores = results.possibleScore !== undefined;
  return `<p class="tools"><label id="finder" hidden>Find a student \
<input type="search" id="filter" autocomplete="off"></label>
  <label><input type="checkbox" id="show-tests"${results.tests.length > TESTS_SHOWN ? '' : ' checked'}> \
show tests</label> <span id="found" role="status"></span></p>
<p class="legend"><span class="pass">✓</span> pass <span class="fail">✗</span> fail: opens the report, \
or the message if there is none <span class="none">–</span> no result. \
An underlined test opens the reasons why students fail it.</p>
<div class="scroll" role="region" aria-label="Points by student and test" tabindex="0"><table id="student-table">
<colgroup><col class="name"><col class="points">${hasScores ? '<col class="types">' : ''}<col class="types">\
${used.map(({ tests }) => `<col class="part">${'<col class="test">'.repeat(tests.length)}`).join('')}</colgroup>
<thead><tr>${sorted('Student', 'ascending')}${sorted('Points')}${hasScores ? sorted('Score') : ''}\
${sorted('Type errors')}\
${used.map((part) => headerOfPart(part, withSection)).join('')}</tr></thead>
<tbody>
${results.submissions.map((submission) => row(submission, results, used)).join('\n')}
</tbody>
</table></div>`;
}

interface PartColumns {
  readonly part: string;
  readonly tests: readonly ClassTest[];
}

/** The header of a sortable column. The page's script turns it into a button. */
function sorted(label: string, order = 'none'): string {
  return `<th scope="col" class="sort" aria-sort="${order}">${text(label)}</th>`;
}

function headerOfPart({ part, tests }: PartColumns, withSection: ReadonlySet<string>): string {
  const names = tests.map(({ id, name, points }) => {
    const label = text(id.slice(id.indexOf('/') + 1));
    const content = withSection.has(id) ? `<a href="#${text(idOfTest(id))}">${label}</a>` : `<span>${label}</span>`;
    return `<th scope="col" class="test" title="${text(`${name} (${points} points)`)}">${content}</th>`;
  });
  return `${sorted(part)}${names.join('')}`;
}

function row(
  submission: SubmissionResult,
  { possible, possibleScore }: ClassResults,
  columns: readonly PartColumns[],
): string {
  const byId = new Map(submission.tests.map((test) => [test.id, test]));
  const isKnown = submission.state === 'graded';
  const cells = columns.map(({ tests }) => {
    const points = tests.reduce((sum, { id }) => sum + (byId.get(id)?.earned ?? 0), 0);
    const marks = tests.map(({ id }) => testCell(submission, byId.get(id)));
    return `<td class="part">${isKnown ? points : ''}</td>${marks.join('')}`;
  });
  const name = linkTo(
    `${submission.folder}/index.html`,
    nameMarkup(submission.name),
    ` title="${text(submission.name)}"`,
  );
  const isComplete = isKnown && submission.earned === possible;
  return (
    `<tr><th scope="row">${name}</th><td ` +
    `class="points${isComplete ? ' all' : ''}">${isKnown ? submission.earned : ''}</td>` +
    (possibleScore === undefined ? '' : scoreCell(submission)) +
    `<td>${submission.typeErrors?.length || ''}</td>${cells.join('')}</tr>`
  );
}

/** The cell has only the number as its text, because the page's script sorts by it. */
function scoreCell(submission: SubmissionResult): string {
  const late = latenessWords(submission);
  const attributes = late === undefined ? 'class="points"' : `class="points late" title="${text(late)}"`;
  return `<td ${attributes}>${submission.score ?? ''}</td>`;
}

/** Whether the table shows the test as passed or failed. */
export function hasResult(test: SubmissionTest | undefined): test is SubmissionTest {
  return test !== undefined && test.verdict !== 'unknown';
}

function testCell(submission: SubmissionResult, test: SubmissionTest | undefined): string {
  if (!hasResult(test)) return '<td class="none">–</td>';
  const { failure, withheldBy } = test;
  if (withheldBy !== undefined) return `<td class="none" title="${text(whyWithheld(withheldBy))}">✓</td>`;
  if (failure === undefined) return '<td class="pass">✓</td>';
  return `<td class="fail">${linkToFailure(submission, test, '✗', ` title="${text(failure.rule)}"`)}</td>`;
}

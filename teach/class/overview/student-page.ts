import { NO_REPLAY } from '#harness/report/report-data';
import { firstTypeErrors } from '#grader/output/type-errors';
import { escapeMarkup as text } from '#harness/report/html/escape';
import type { ClassResults, ClassTest, SubmissionResult, SubmissionTest } from '#teach/class/results';

import { frame, linkTo } from './frame';

/**
 * The page of one submission: `index.html` in its folder. It names no other student, so an instructor can send the
 * folder to the student.
 */
export function studentPage(submission: SubmissionResult, { tests, possible }: ClassResults): string {
  const { name, earned, state, reason, notes, typeErrors = [] } = submission;
  const byId = new Map(submission.tests.map((test) => [test.id, test]));
  const points = state === 'no verdict' ? 'No result' : `${earned} of ${possible} points`;
  const rows = tests.flatMap((test) => {
    const result = byId.get(test.id);
    return result === undefined ? [] : [testRow(test, result, submission.folder)];
  });
  const table = `<table class="results">
<thead><tr><th scope="col">Points</th><th scope="col">Test</th></tr></thead>
<tbody>
${rows.join('\n')}
</tbody>
</table>`;
  return frame({
    title: `${name}: ${points}`,
    body: `<header><h1>${text(name)}</h1><p>${points}</p></header>
<main>
${[...(reason === null ? [] : [reason]), ...notes].map((note) => `<p class="note">${text(note)}</p>`).join('\n')}
${typeErrors.length === 0 ? '' : typeErrorsMarkup(typeErrors)}
${rows.length === 0 ? '' : table}
</main>`,
  });
}

function typeErrorsMarkup(errors: readonly string[]): string {
  const { title, lines } = firstTypeErrors(errors);
  return `<p class="note">${text(title)}</p><pre tabindex="0">${text(lines.join('\n'))}</pre>`;
}

function testRow({ id, name, points }: ClassTest, { earned, failure }: SubmissionTest, folder: string): string {
  const about = failure === undefined ? '' : failureMarkup(failure, folder);
  return (
    '<tr><td ' +
    `class="points${failure === undefined ? ' all' : ''}">${earned}/${points}</td><td><strong>${text(name)}</strong> ` +
    `<code>${text(id)}</code>${about}</td></tr>`
  );
}

function failureMarkup(
  { rule, message, replay, docs, report }: NonNullable<SubmissionTest['failure']>,
  folder: string,
): string {
  const command = replay === '' ? NO_REPLAY : `<code>${text(replay)}</code>`;
  const picture = report === null ? '' : `<li>${linkTo(report.replace(`${folder}/`, ''), 'Open the report')}</li>`;
  return `<p class="reason"><strong>${text(rule)}</strong></p><pre tabindex="0">${text(message)}</pre>
<ul><li>Reproduce: ${command}</li><li>Read: ${text(docs)}</li>${picture}</ul>`;
}

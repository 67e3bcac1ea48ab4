import { describePass } from '#grader/output/describe-pass';
import { firstTypeErrors } from '#grader/output/type-errors';
import { describeUnsafe } from '#grader/run/unsafe';
import { NO_REPLAY } from '#harness/report/report-data';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { withDocsCommands } from '#harness/report/what-to-read';
import { latenessWords, nameWithId, originFacts } from '#teach/class/describe';
import { isLoadError } from '#teach/class/failure-words';
import type { ClassOptions, ClassResults, ClassTest, SubmissionResult, SubmissionTest } from '#teach/class/results';

import { accountTable } from './account-table';
import { frame, idOfTest, linkTo, nameMarkup } from './frame';
import { loadErrorsMarkup } from './load-errors';

/**
 * The page of one submission: `index.html` in its folder. It names no other student, so an instructor can send the
 * folder to the student.
 */
export function studentPage(submission: SubmissionResult, results: ClassResults): string {
  const { name, state, notes, typeErrors = [] } = submission;
  // The full reason is for the instructor. It can name the other students whose files these may be.
  const reason = state === 'ambiguous' ? 'It is not certain which files count, or whose they are.' : submission.reason;
  const remarks = [...(reason === null ? [] : [reason]), ...describeUnsafe(submission.tests), ...notes];
  const byId = new Map(submission.tests.map((test) => [test.id, test]));
  const points = gradeWords(submission, results);
  const loadErrors = loadErrorsMarkup(submission);
  const rows = results.tests.flatMap((test) => {
    const result = byId.get(test.id);
    return result === undefined ? [] : [testRow(test, result, submission.folder, results.options)];
  });
  const table = `<table class="results">
<thead><tr><th scope="col">Points</th><th scope="col">Test</th></tr></thead>
<tbody>
${rows.join('\n')}
</tbody>
</table>`;
  return frame({
    title: `${name}: ${points}`,
    body: `<header><h1>${nameMarkup(nameWithId(submission))}</h1><p>${text(points)}</p></header>
<main>
${remarks.map((note) => `<p class="note">${text(note)}</p>`).join('\n')}
${loadErrors && `<p class="note">The code does not load, so each test that needs it fails.</p>${loadErrors}`}
${typeErrors.length === 0 ? '' : typeErrorsMarkup(typeErrors)}
${rows.length === 0 ? '' : table}
${filesSection(submission)}
</main>`,
  });
}

function gradeWords(submission: SubmissionResult, { possible, possibleScore }: ClassResults): string {
  const { state, earned, score, isWithheld } = submission;
  if (state !== 'graded') return score === undefined || isWithheld ? 'No grade' : `Score ${score} of ${possibleScore}`;
  const scoreWords = score === undefined ? undefined : `score ${score} of ${possibleScore}`;
  const words = [`${earned} of ${possible} points`, scoreWords, latenessWords(submission)];
  return [...words, isWithheld && 'not confirmed'].filter((each) => each !== undefined).join('; ');
}

function filesSection(submission: SubmissionResult): string {
  const { state, source, account = [] } = submission;
  if (state === 'missing') return '';
  const facts = originFacts(submission).map(
    ([label, fact]) => `<tr><th scope="row">${label}</th><td>${nameMarkup(fact)}</td></tr>`,
  );
  return `<h2>What was handed in</h2>
<table class="facts">
${facts.join('\n')}
</table>
${account.length === 0 ? '' : `<h2>Files</h2>\n${accountTable(account, source)}`}`;
}

function typeErrorsMarkup(errors: readonly string[]): string {
  const { title, lines } = firstTypeErrors(errors);
  return `<p class="note">${text(title)}</p><pre tabindex="0">${text(lines.join('\n'))}</pre>`;
}

function testRow(
  { id, name, points }: ClassTest,
  result: SubmissionTest,
  folder: string,
  options: ClassOptions,
): string {
  const { earned, failure, withheldBy } = result;
  let about = ' Not run, because the code does not load: see the error above.';
  if (failure === undefined) about = passMarkup(result);
  else if (!isLoadError(failure)) about = failureMarkup(id, failure, folder, options);
  return (
    `<tr id="${text(idOfTest(id))}"><td ` +
    `class="points${(failure ?? withheldBy) === undefined ? ' all' : ''}">${earned}/${points}</td>` +
    `<td><strong>${text(name)}</strong> ` +
    `<code>${text(id)}</code>${about}</td></tr>`
  );
}

function passMarkup(result: SubmissionTest): string {
  return describePass(result)
    .map((line) => `<p>${text(line)}</p>`)
    .join('');
}

function failureMarkup(
  id: string,
  { rule, message, clause, replay, docs, report }: NonNullable<SubmissionTest['failure']>,
  folder: string,
  { help }: ClassOptions,
): string {
  const mistake = clause === undefined || help === 'symptom-first' ? '' : `<li>Wrong call: ${text(clause)}</li>`;
  const command = replay === '' ? NO_REPLAY : `<code>${text(replay)}</code>`;
  const picture = report === null ? '' : `<li>${linkTo(report.replace(`${folder}/`, ''), 'Open the report')}</li>`;
  // The page must not depend on where the results are, so the reader replaces GRADES.
  const forStaff = `<code>npx typekv repeat GRADES/${text(folder)} --test ${text(id)}</code>`;
  return `<p class="reason"><strong>${text(rule)}</strong></p><pre tabindex="0">${text(message)}</pre>
<ul>${mistake}<li>Reproduce in your own project: ${command}</li><li>Read: ${text(withDocsCommands(docs))}</li>${picture}
<li>For the staff, with their folder of grades: ${forStaff}</li></ul>`;
}

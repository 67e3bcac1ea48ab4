import { gradeOptionWords } from '#grader/run/plan/grade-options';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { quantity } from '#kit/quantity';
import type { SubmissionChange } from '#teach/class/changes';
import { aboutLoadError } from '#teach/class/failure-words';
import { fromStored } from '#teach/class/jobs/class-options';
import { type Problem, type ProblemGroup, problemGroups, showsReason } from '#teach/class/problems';
import type { ClassResults, SubmissionOrigin } from '#teach/class/results';
import type { SimilarPair, SkippedFile } from '#teach/class/similarity/find-similar';

import { accountTable } from './account-table';
import { changesSection } from './changes-section';
import { commonMistakes, failedTests, testsWithSections } from './failed-tests';
import { figuresSection } from './figures-section';
import { frame, linkTo, nameMarkup } from './frame';
import { similarSection, skippedList } from './similar-section';
import { studentTable } from './student-table';
import { unsafeSection } from './unsafe-section';

/** Everything that the page of a class shows. */
export interface ClassOverview {
  readonly results: ClassResults;
  /** The changes since an earlier run; `undefined` if no earlier run was given. */
  readonly changes?: readonly SubmissionChange[];
  /** The changes of the last run that has changed stored grades. They are shown if there are no `changes`. */
  readonly lastChanges?: readonly SubmissionChange[];
  /** The pairs of suspiciously similar submissions; `undefined` if the submissions were not compared. */
  readonly similar?: readonly SimilarPair[];
  /** The code that was left out of this comparison. */
  readonly skipped?: readonly SkippedFile[];
}

/**
 * The page of a class: `index.html` beside `class.json`. It is readable without its script, which sorts and filters.
 */
export function overviewPage(
  { results, changes, lastChanges, similar, skipped = [] }: ClassOverview,
  script: string,
): string {
  const withSection = new Set(testsWithSections(results).map(({ test }) => test.id));
  const sections = [
    ['attention', 'Needs your attention', attentionSection(results)],
    ['students', 'Students', studentTable(results, withSection)],
    ['unsafe', 'Unsafe solutions', unsafeSection(results)],
    ['mistakes', 'What to teach again', commonMistakes(results)],
    ['tests', 'Tests that students fail', failedTests(results)],
    ['designs', 'Designs side by side', figuresSection(results)],
    changes === undefined
      ? ['changes', 'Latest changes of stored points', lastChanges && changesSection(lastChanges)]
      : ['changes', 'Changes since the earlier run', changesSection(changes)],
    ['similar', 'Similar submissions', similar && similarSection(similar, results) + skippedList(skipped, results)],
    ['notes', 'Notes about the files', notes(results)],
    ['other-files', 'Files that belong to no submission', otherFiles(results)],
  ].filter((section): section is [string, string, string] => section[2] !== undefined);
  const links = sections.map(([id, title]) => `<a href="#${id}">${title}</a>`).join('\n    ');
  const body = sections.map(
    ([id, title, content]) => `<section id="${id}" aria-labelledby="${id}-title">
<h2 id="${id}-title">${title}</h2>
${content}
</section>`,
  );
  const title = `Results of ${results.assignment?.name ?? results.options.parts.join(', ')}`;
  return frame({
    title,
    body: `<header>
  <h1>${text(title)}</h1>
  <p>${text(summary(results))}</p>
  <nav aria-label="Sections">
    ${links}
  </nav>
</header>
<main>
${body.join('\n')}
</main>`,
    script,
  });
}

function summary({ submissions, possible, options }: ClassResults): string {
  const points = submissions.filter(({ state }) => state === 'graded').map(({ earned }) => earned);
  const words = gradeOptionWords(fromStored(options));
  const chosen = words.length === 0 ? '' : `, graded with ${words.join(' ')}`;
  const middle = points.length === 0 ? '' : `, median ${median(points)} of ${possible} points`;
  const exposed = submissions.filter(({ sandboxed }) => sandboxed === false).length;
  const sandbox = exposed === 0 ? '' : `; ${exposed} ran without the sandbox`;
  const handedIn = submissions.filter(({ state }) => state !== 'missing').length;
  const open = handedIn === points.length ? '' : `, ${handedIn - points.length} without a grade`;
  return `${quantity(handedIn, 'submission')}${open}${middle}${chosen}${sandbox}`;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((one, other) => one - other);
  const middle = (sorted.length - 1) / 2;
  return (sorted[Math.floor(middle)]! + sorted[Math.ceil(middle)]!) / 2;
}

/** The section about everything that the instructor must act on. It comes first. */
function attentionSection({ submissions, account, courseProblems }: ClassResults): string | undefined {
  const groups = [...problemGroups(submissions, account, courseProblems), ...partlyLoadedGroup(submissions)];
  const lists = groups.map(
    ({
      title,
      advice,
      problems,
    }) => `<h3>${text(title)} (${problems.length})</h3>${advice ? `<p>${text(advice)}</p>` : ''}
<ul class="reasons">
${problems.map(problemItem).join('\n')}
</ul>`,
  );
  return lists.length === 0 ? undefined : lists.join('\n');
}

/** A load error in one part leaves the points of the others. That score is not withheld, but it deserves a look. */
function partlyLoadedGroup(submissions: ClassResults['submissions']): Omit<ProblemGroup, 'exitCode'>[] {
  const problems = submissions.flatMap((row) => {
    const reason = row.earned > 0 ? aboutLoadError(row) : undefined;
    return reason === undefined ? [] : { subject: row.name, reason, row };
  });
  return problems.length === 0 ? [] : [{ title: 'A part does not load', problems }];
}

function problemItem(problem: Problem): string {
  const { subject, reason, row } = problem;
  if (row === undefined) return `<li><code>${nameMarkup(subject)}</code> ${text(reason)}</li>`;
  const about = showsReason(problem) ? ` ${text(reason)} <code>${text(row.source)}</code>` : '';
  return `<li><strong>${studentLink({ ...row, name: subject })}</strong>${about}</li>`;
}

function otherFiles({ account }: ClassResults): string | undefined {
  return account.length === 0 ? undefined : accountTable(account);
}

function notes({ submissions }: ClassResults): string | undefined {
  const noted = submissions.filter((submission) => submission.notes.length > 0);
  if (noted.length === 0) return undefined;
  const items = noted.map((submission) => `<li>${studentLink(submission)}: ${text(submission.notes.join(' '))}</li>`);
  return `<ul>\n${items.join('\n')}\n</ul>`;
}

function studentLink({ name, key }: SubmissionOrigin): string {
  return linkTo(`submissions/${key}/index.html`, nameMarkup(name));
}

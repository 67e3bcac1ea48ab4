/** What `class` prints when it is done: the list of a dry run, the problems, and the totals. */
import type { ExitCode } from '#cli/exit-codes';
import { wrap } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { type SubmissionChange, describeCauses, describePoints } from './changes';
import { accountGroups, nameWithId, originFacts, withDistinctNames } from './describe';
import { needsScore } from './personal-grades';
import { type ProblemGroup, type ProblemRow, exitCodeOf, problemGroups, showsReason } from './problems';
import type { ClassResults, SubmissionResult } from './results';
import type { FoundClass, Submission } from './submission';

const WIDTH = 80;
/** The indentation of the text beside a label. */
const LABEL_WIDTH = 12;
/** A dry run lists this many ignored files per student and reason, and counts the others. */
const IGNORED_LISTED_MAX = 6;

export interface Summary {
  readonly lines: readonly string[];
  readonly exitCode: ExitCode;
}

/**
 * @param page the path of the overview
 * @param ofThisRun the submissions without the rows that a regrade has kept
 */
export function gradeSummary(
  { submissions, account, courseProblems }: ClassResults,
  page: string,
  ofThisRun: readonly SubmissionResult[] = submissions,
): Summary {
  const groups = problemGroups(withDistinctNames(submissions), account, courseProblems);
  const handedIn = ofThisRun.filter(({ state }) => state !== 'missing');
  const graded = handedIn.filter(({ state }) => state === 'graded');
  const count = ofThisRun.length === 0 ? '' : `Graded ${share(graded.length, handedIn.length)}. `;
  const total = `${count}Open ${page}.`;
  const open = submissions.filter(({ state, leftToTerm }) => state !== 'missing' && leftToTerm !== undefined).length;
  const omissions = new Set(submissions.flatMap(({ unexplained }) => unexplained ?? []));
  return withRemarks({ lines: [...groups.flatMap(problemLines), '', total], exitCode: exitCodeOf(groups) }, [
    ...(open === 0 ? [] : [`Only npx typekv term gives the score of ${quantity(open, 'submission')}.`]),
    ...draftRemarks(submissions.filter((row) => row.isDraft === true && needsScore(row)).map(nameWithId)),
    ...missingRemarks(submissions),
    ...Array.from(omissions, (omission) => `Graded, but an explanation is missing. ${omission}`),
  ]);
}

export function draftRemarks(names: readonly string[]): string[] {
  const advice = "If drafts do not count, enter 'score: 0' with a reason.";
  return names.length === 0 ? [] : [`Graded, but only a draft that was not submitted: ${names.join('; ')}. ${advice}`];
}

function missingRemarks(rows: readonly SubmissionResult[]): string[] {
  const zeros = rows.filter(({ state, score, isWithheld }) => state === 'missing' && score === 0 && !isWithheld).length;
  const open = Map.groupBy(rows, ({ whyNotZero }) => whyNotZero);
  open.delete(undefined);
  return [
    ...(zeros === 0 ? [] : [`Missing work scores 0 for ${quantity(zeros, 'student')}.`]),
    ...Array.from(open, ([why, some]) => `No 0 yet for the missing work of ${some.map(nameWithId).join('; ')}. ${why}`),
  ];
}

/** Lists the stored grades that a run has changed. The list is never shortened. */
export function changedGradeLines(changes: readonly SubmissionChange[]): string[] {
  const tests = (label: string, ids: readonly string[]): string =>
    ids.length === 0 ? '' : `${label}: ${ids.join(', ')}.`;
  const lines = changes.flatMap((change) => [
    ...indented(`${change.name}: ${describePoints(change)}`, 2),
    ...[describeCauses(change), tests('Newly pass', change.gained), tests('Newly fail', change.lost)]
      .filter((sentence) => sentence !== '')
      .flatMap((sentence) => indented(sentence, 4)),
  ]);
  return ['', `Stored points that have changed (${changes.length})`, ...lines];
}

/** Who was found, and what becomes of each file. The problems are last, so that they stay on the screen. */
export function dryRunSummary(found: FoundClass, doubts?: ReadonlyMap<string, string | undefined>): Summary {
  const { submissions, account, courseProblems } = found;
  const rows = withDistinctNames(submissions).map((row): ProblemRow => {
    const toCheck = doubts?.get(row.key);
    return { ...row, ...row.problem, toCheck, isWithheld: toCheck === undefined ? undefined : true };
  });
  const groups = problemGroups(rows, account, courseProblems);
  const handedIn = submissions.filter(({ problem }) => problem?.state !== 'missing');
  const ready = handedIn.filter(({ files }) => files.size > 0).length;
  const remote = handedIn.filter(({ files, problem }) => files.size === 0 && problem === undefined).length;
  const ignored = account.filter(({ use }) => use !== 'ambiguous');
  const lines = [
    ...handedIn.flatMap(submissionLines),
    ...(ignored.length === 0 ? [] : ['', 'Other files', ...accountLines(ignored)]),
    ...groups.flatMap(problemLines),
    '',
    `Dry run: ${share(ready, handedIn.length)} would be graded. Nothing was written.`,
    ...(remote === 0 ? [] : [`Not checked: ${quantity(remote, 'submission')} in a repository that was not cloned.`]),
  ];
  return { lines, exitCode: exitCodeOf(groups) };
}

/** Appends paragraphs to a summary, wrapped like its other lines. */
export function withRemarks(summary: Summary, remarks: readonly string[]): Summary {
  return { ...summary, lines: [...summary.lines, ...remarks.flatMap((remark) => indented(remark, 0))] };
}

function submissionLines(submission: Submission): string[] {
  const { source, account = [], notes, problem } = submission;
  return [
    '',
    ...indented(nameWithId(submission), 0),
    ...originFacts(submission).flatMap(([label, text]) => labelled(label, text)),
    ...accountLines(account, source),
    ...notes.flatMap((note) => labelled('note', note)),
    ...(problem === undefined ? [] : labelled('no grade', `${problem.state}: see below`)),
  ];
}

function accountLines(account: readonly FileAccount[], source?: string): string[] {
  return accountGroups(account, source).flatMap(({ use, reason, paths }) => {
    const listed = use === 'ignored' ? paths.slice(0, IGNORED_LISTED_MAX) : paths;
    const more = listed.length === paths.length ? '' : ` and ${paths.length - listed.length} more`;
    return labelled(use, `${byFolder(listed)}${more}: ${reason}`);
  });
}

/** Names a folder once for all its files: `labs/lab1/{raw-api.ts, standalone-storage.ts}, package.json`. */
function byFolder(paths: readonly string[]): string {
  const folderOf = (path: string): string => path.slice(0, path.slice(0, -1).lastIndexOf('/') + 1);
  const lists = [...new Set(paths.map(folderOf))].map((folder) => {
    const names = paths.filter((path) => folderOf(path) === folder).map((path) => path.slice(folder.length));
    return folder === '' || names.length === 1 ? folder + names.join(', ') : `${folder}{${names.join(', ')}}`;
  });
  return lists.join(', ');
}

export function problemLines({ title, advice, problems }: ProblemGroup): string[] {
  const entries = problems.flatMap((problem) => [
    ...indented(problem.subject, 2),
    ...(showsReason(problem) ? reasonLines(problem.reason, problem.row) : []),
  ]);
  return ['', `${title} (${problems.length})`, ...entries, ...(advice === undefined ? [] : indented(advice, 0))];
}

/** Keeps each path and each setting on one line, because the instructor copies them into the course file. */
function reasonLines(reason: string, row: ProblemRow | undefined): string[] {
  const paths = row === undefined ? [] : [row.source, ...(row.account ?? []).map(({ path }) => path)];
  const names = new Set(paths.flatMap((path) => path.split('/')).filter((name) => /\S +\S/.test(name)));
  const longestFirst = [...names].sort((left, right) => right.length - left.length);
  const joined = longestFirst.reduce((text, name) => text.split(name).join(name.replaceAll(' ', '\0')), reason);
  return indented(joined.replace(/('[a-z-]+:|--remove) (?=\w)/g, '$1\0'), 4).map((line) => line.replaceAll('\0', ' '));
}

function share(count: number, total: number): string {
  return `${count === total ? '' : `${count} of `}${quantity(total, 'submission')}`;
}

function labelled(label: string, text: string): string[] {
  const [first, ...rest] = indented(text, LABEL_WIDTH);
  return [`  ${label}`.padEnd(LABEL_WIDTH) + first!.trimStart(), ...rest];
}

/** Wraps a text. Its own line breaks become spaces, so that a name cannot look like a line of ours. */
function indented(text: string, columns: number): string[] {
  return wrap(' '.repeat(columns) + text.replace(/\s+/g, ' ').trim(), WIDTH);
}

/**
 * A doubtful score is in no file to import until the instructor confirms it. A confirmation names the row and the
 * score, so it does not cover another score after a later hand-in. That of missing work names the row and a time.
 */
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { wrap } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';
import { strayFiles } from '#teach/class/mailed-work';
import { needsScore } from '#teach/class/personal-grades';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import { hashOfFiles } from '#teach/hand-in/part-files';

import type { Assignment, Confirmation } from './course';
import { SCORE } from './read-hand-points';
import { aboutLateness, aboutMailedWork, aboutOtherHandIn } from './reasons-to-check';
import { timeText } from './times';

/** Reads the value of `--confirm`: `ada=0,bob=16`. @throws UsageError */
export function parseConfirmations(option = ''): Confirmation[] {
  const items = option.split(',').filter((item) => item !== '');
  return items.map((item) => {
    const [, id, score = ''] = /^(.+)=(.*)$/.exec(item) ?? [];
    if (id !== undefined && SCORE.test(score)) return { id, place: '--confirm', scores: [Number(score)] };
    throw new UsageError(visibleText(`--confirm ${item}: expected a row key and its points, as in ada=0.`));
  });
}

/** The number that `class` would import for a row: its score, or its points if there is no course file. */
export function gradeToImport(row: SubmissionResult, { possibleScore }: ClassResults): number | undefined {
  if (row.state !== 'graded') return row.state === 'missing' ? row.score : undefined;
  return possibleScore === undefined ? row.earned : row.score;
}

/**
 * Marks the rows with a doubtful score that is not confirmed. It also covers the rows that a regrade keeps.
 *
 * @param found has all rows. Another row can contest a kept one, or stop doing so
 * @param stored the rows before this run. Without a course file, they keep a confirmation while their files stay
 */
export function withConfirmations(
  results: ClassResults,
  found: FoundClass,
  stored: readonly SubmissionResult[] = [],
): ClassResults {
  const remembered = results.possibleScore === undefined ? stored : [];
  const strays = strayFiles(results.account, results.submissions);
  const rows = results.submissions.map(({ confirmedScore: _score, isWithheld: _mark, ...result }) => ({
    ...result,
    contestedBy: found.submissions.find(({ key }) => key === result.key)?.contestedBy ?? strays.get(result.key),
  }));
  const submissions = rows.map((row) => {
    const grade = gradeToImport(row, results);
    const doubt = row.toCheck ?? aboutOtherHandIn(row, rows);
    if (row.state === 'missing') return row;
    if (grade === undefined || doubt === undefined || !needsScore(row)) return row;
    const earlier = remembered.find(({ key, filesHash }) => key === row.key && filesHash === row.filesHash);
    const scores = found.confirmed?.get(row.key) ?? [earlier?.confirmedScore];
    if (scores.includes(grade)) return { ...row, confirmedScore: grade };
    return { ...row, confirmedScore: scores.at(-1), isWithheld: true as const };
  });
  return { ...results, submissions };
}

/** For a dry run: the doubts that are known before any test runs, by key. Any confirmed score ends a doubt. */
export function foreseenDoubts(
  { submissions, confirmed }: FoundClass,
  assignment: Assignment | undefined,
  stored: readonly SubmissionResult[],
): ReadonlyMap<string, string | undefined> {
  const remembered = assignment === undefined ? stored.filter((row) => row.confirmedScore !== undefined) : [];
  const settled = new Set([...(confirmed?.keys() ?? []), ...remembered.map(({ key }) => key)]);
  const rows = submissions.map((row) => (row.files.size === 0 ? row : { ...row, filesHash: hashOfFiles(row.files) }));
  const doubtOf = ({ timing, ...row }: Submission): string | undefined => {
    if (row.namesake !== undefined && !settled.has(row.namesake)) return aboutOtherHandIn(row, rows);
    const isDated = timing !== undefined && timing.daysLate !== null && row.problem === undefined;
    const lateness = isDated ? aboutLateness(row, { assignment: assignment!, timing }) : undefined;
    return lateness ?? (row.problem === undefined ? aboutMailedWork(row, rows) : undefined);
  };
  const open = rows.filter((row) => needsScore(row) && !settled.has(row.key));
  return new Map(open.map((row) => [row.key, doubtOf(row)]));
}

/** Why a score is withheld. @param confirmed another score that the instructor has confirmed for the row */
export function whyWithheld(reasons: readonly (string | undefined)[], score: number, confirmed?: number): string {
  const instead = confirmed === undefined ? '' : `, but you have confirmed ${confirmed}`;
  return [`The score is ${score}${instead}.`, ...reasons].filter(Boolean).join(' ');
}

/** The settings that confirm the doubtful scores of a class, and its list of missing work. */
export function confirmationLines(results: ClassResults, assignment: Assignment | undefined): string[] {
  const withheld = results.submissions.filter(({ state, isWithheld }) => isWithheld && state !== 'missing');
  const scores = withheld.map((row) => ({ key: row.key, score: gradeToImport(row, results)! }));
  const listed = results.submissions.flatMap(({ key, missingAt }) => (missingAt ? { key, missingAt } : []));
  return [...howToConfirm(scores, assignment), ...howToConfirmMissing(listed, assignment)];
}

/** What to print so that the instructor can confirm these scores. The last line is never wrapped, for pasting. */
export function howToConfirm(scores: readonly { key: string; score: number }[], assignment?: Assignment): string[] {
  if (scores.length === 0) return [];
  if (assignment === undefined) {
    const option = shellCommand(['--confirm', scores.map(({ key, score }) => `${key}=${score}`).join()]);
    return ['', 'To confirm the listed scores, repeat the command with this option:', `  ${option}`];
  }
  // An assignment has only one such setting, so the new one also has the earlier confirmations.
  const { name, confirmations = [] } = assignment;
  const entries = new Map(confirmations.map((each) => [each.id, each.scores]));
  for (const { key } of scores)
    entries.set(key, [...new Set(scores.flatMap((each) => (each.key === key ? each.score : [])))]);
  const texts = Array.from(
    entries,
    ([id, values]) => `${yamlText(id)}: ${values.length === 1 ? values[0] : `[${values.join(', ')}]`}`,
  );
  const verb = confirmations.length === 0 ? 'add this line to' : "let this line replace 'confirm' in";
  const advice = [`To confirm the listed scores, ${verb} the`, `assignment ${name}, and repeat the command:`];
  return ['', ...advice, `    confirm: { ${texts.join(', ')} }`];
}

/** A student on the list of missing work. `missingAt` is the end of their last day, as `timeText` writes it. */
export interface ListedStudent {
  readonly key: string;
  readonly missingAt: string;
}

/** The time after which the download must have been made, so that it can show all of these students as missing. */
export function timeOfList(listed: readonly Pick<ListedStudent, 'missingAt'>[]): string {
  const times = listed.map(({ missingAt }) => missingAt);
  return times.reduce((latest, each) => (Date.parse(each) > Date.parse(latest) ? each : latest));
}

/** Like `howToConfirm`. It is a setting of its own, so that nobody confirms the list together with other scores. */
export function howToConfirmMissing(listed: readonly ListedStudent[], assignment?: Assignment): string[] {
  if (listed.length === 0 || assignment === undefined) return [];
  const { name, zone, confirmedMissing = [] } = assignment;
  const time = timeOfList(listed);
  const timeById = new Map(confirmedMissing.map((each) => [each.id, timeText(each.time, zone)]));
  for (const { key } of listed) timeById.set(key, time);
  const lists = Array.from(
    Map.groupBy(timeById.keys(), (id) => timeById.get(id)),
    ([when, ids]) => `"${when}": [${ids.map(yamlText).join(', ')}]`,
  );
  const verb = confirmedMissing.length === 0 ? 'add this line to' : "let this line replace 'confirm-missing' in";
  const advice =
    `If you downloaded all submissions after ${time}, the missing students score 0. To confirm that, ${verb} the ` +
    `assignment ${name}, and repeat the command:`;
  return ['', ...wrap(advice, 80), `    confirm-missing: { ${lists.join(', ')} }`];
}

function yamlText(id: string): string {
  return /^\w[\w@.-]*$/.test(id) ? id : JSON.stringify(id);
}

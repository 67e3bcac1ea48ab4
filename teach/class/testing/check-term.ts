/** What `class` must find in a random term. The expectations come from the draw alone. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { parseCourse } from '#teach/course/read-course';
import { readRoster } from '#teach/gradebook/roster';

import { readClass } from '../read-class';
import type { FoundClass, Submission } from '../submission';
import { writeTree } from './random-class';
import {
  ASSIGNMENTS,
  type AssignmentPlan,
  COURSE,
  LATE_DAYS,
  type PersonPlan,
  type TermPlan,
  emailOf,
  isRepository,
  markOf,
  rosterOf,
  stepsIn,
  writeHandIns,
} from './random-term';

export async function checkTerm(plan: TermPlan): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  try {
    writeTree(folder, { 'roster.csv': rosterOf(plan) });
    const roster = readRoster(join(folder, 'roster.csv'));
    for (const [i, assignment] of parseCourse(COURSE, 'course.yml').entries()) {
      const drawn = ASSIGNMENTS[i]!;
      const paths = writeHandIns(folder, plan, drawn);
      const selection = select({ parts: [drawn.part], seedBase: 1 }, EDITION);
      if (paths.length > 0) checkAssignment(plan, drawn, await readClass(paths, { selection, assignment, roster }));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function checkAssignment(plan: TermPlan, assignment: AssignmentPlan, found: FoundClass): void {
  const authors = plan.people.filter((person) => stepsIn(plan, person, assignment).length > 0);
  const rows = found.submissions.filter(({ problem }) => problem?.state !== 'missing');
  expect(rows).toHaveLength(authors.length);
  for (const row of rows.filter(({ people }) => people === undefined))
    expect(row.problem?.reason ?? row.rosterProblem).toBeDefined();
  const mayBeUnclear = isUnclear(plan, authors);
  for (const person of plan.people.filter(({ isOnRoster }) => isOnRoster)) {
    const isPartner = (author: PersonPlan): boolean =>
      person.team !== undefined && author.team === person.team && (author.isOnRoster || author.usesTeamName);
    const candidates = authors.filter((each) => each === person || isPartner(each));
    const expected = candidates.map((author) => expectedOutcome(plan, author, assignment));
    const own = found.submissions.filter(({ people }) => people?.some(({ email }) => email === emailOf(person)));
    const outcomes = own.map((row) => outcomeOf(row, assignment, found));
    const isOpen = rows.some(({ problem, people }) => problem?.state === 'ambiguous' && people === undefined);
    if (own.length === 0) expect(isOpen && (candidates.length > 1 || mayBeUnclear)).toBe(true);
    else if (candidates.length <= 1) expect(outcomes).toEqual([expected[0] ?? 'missing']);
    else {
      // One of several hand-ins can count only while it is open whose the others are.
      expect([isOpen && mayBeUnclear, outcomes.length]).toEqual([true, 1]);
      expect(expected).toContain(outcomes[0]);
    }
  }
}

/** Whether the names in the download may fit several people. Then `class` can ask the instructor. */
function isUnclear(plan: TermPlan, authors: readonly PersonPlan[]): boolean {
  const slug = (text = ''): string => `-${text.toLowerCase().replaceAll(' ', '-')}`;
  return authors.some((author) => {
    const isUnknownTeam = !plan.people.some(({ team, isOnRoster }) => isOnRoster && team === author.team);
    if (plan.source === 'moodle' && author.usesTeamName && isUnknownTeam) return true;
    if (!isRepository(plan)) return plan.people.some((other) => other !== author && other.name === author.name);
    const owner = slug(author.usesTeamName ? author.team : author.login);
    const others = plan.people.flatMap(({ login, team }) => [slug(login), slug(team)]).filter((each) => each !== owner);
    return others.some((other) => `-store${owner}`.endsWith(other));
  });
}

function expectedOutcome(plan: TermPlan, author: PersonPlan, assignment: AssignmentPlan): string {
  const { deadline, folder } = assignment;
  const changes = stepsIn(plan, author, assignment).filter(({ folders }) => folders.includes(folder));
  const accepted = changes.findLast(({ hour }) => hour <= deadline + 24 * LATE_DAYS);
  if (changes.length === 0) return 'stubs';
  if (accepted === undefined && isRepository(plan)) return 'ambiguous';
  const step = accepted ?? changes.at(-1)!;
  const days = Math.max(0, Math.ceil((step.hour - deadline) / 24));
  const hasTime = plan.source !== 'moodle' && (plan.source !== 'canvas' || days === 0);
  return `${markOf(author, step)}${hasTime ? `${days} days late` : 'reported as undated'}`;
}

function outcomeOf(row: Submission, { folder }: AssignmentPlan, { courseProblems = [] }: FoundClass): string {
  if (row.problem !== undefined) return row.problem.state;
  const texts = [...row.files].flatMap(([path, bytes]) => (path.startsWith(`${folder}/`) ? Buffer.from(bytes) : []));
  const marks = [...new Set(texts.map((text) => /void 'by \d+ in hour \d+';\n/.exec(text.toString())?.[0]))];
  if (marks.length === 1 && marks[0] === undefined) return 'stubs';
  const isReported = courseProblems.some(({ subject }) => subject === row.key);
  return `${marks.join()}${isReported ? 'reported as undated' : `${row.timing?.daysLate} days late`}`;
}

/** Matches the rows of a folder that `class` has not matched to a roster, by the rules of `class`. */
import type { Student } from '#teach/class/downloads/student';
import type { SubmissionResult } from '#teach/class/results';
import { matchRoster } from '#teach/gradebook/match-roster';
import type { Person, Roster } from '#teach/gradebook/roster';

/**
 * The groups of the term's roster may not be those of this assignment. So they count only for a hand-in that has the
 * name of a group, and nobody gets the score of a partner's own hand-in.
 *
 * @returns the people of each row; `undefined` if they are not certain
 */
export function findOnRoster(roster: Roster, rows: readonly SubmissionResult[]): (readonly Person[] | undefined)[] {
  const grouped = forRows(roster, rows);
  const single = { ...grouped, people: grouped.people.map((person) => ({ ...person, group: undefined })) };
  const matches = [single, grouped].map((each) => matchRoster(each, rows.map(studentOf)).students);
  return rows.map((_, i) => {
    const match = matches.map((students) => students[i]!).find(({ problem }) => problem === undefined);
    return match?.people.filter((person) => match.partners?.includes(person) !== true);
  });
}

/** The column "hand-in" can name hand-ins of other assignments. */
function forRows(roster: Roster, rows: readonly SubmissionResult[]): Roster {
  const isHere = (text: string): boolean =>
    rows.some(({ id, source }) => id === text || `/${source}`.endsWith(`/${text.replace(/\/$/, '')}`));
  const people = roster.people.map((each) => (isHere(each.handIn ?? '') ? each : { ...each, handIn: undefined }));
  return { ...roster, people };
}

function studentOf(row: SubmissionResult): Student {
  const { name, id, email, login, platform, members, isGroup, source, repository } = row;
  const address = repository?.address;
  const items = address === undefined ? [] : [{ kind: 'repository' as const, address, source, isFromStudent: false }];
  return { name, id, email, login, platform, members, isGroup, notes: [], attempts: [{ items, source }] };
}

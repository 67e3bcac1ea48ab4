/** Tells the members of a group apart, so that a setting for one of them does not reach the others. */
import type { Identity, Student } from '#teach/class/downloads/student';
import { wordsOf } from '#teach/gradebook/headers';

export interface KnownGroup {
  /** What names the whole group, besides the key of its row. */
  readonly names: readonly string[];
  /** For each member, everything by which the course file can name them. */
  readonly members: readonly (readonly Identity[])[];
}

/**
 * The members are the people who get the grade, followed by those whom only the download knows.
 *
 * @param people the identities of each person
 * @returns `undefined` for the hand-in of a single student
 */
export function knownGroup(
  handIn: Pick<Student, 'name' | 'id' | 'platform' | 'members'>,
  people: readonly (readonly Identity[])[],
): KnownGroup | undefined {
  const { name, id, platform, members: authors = [] } = handIn;
  const places = authors.map((author) => indexOfPerson(author, people));
  const known = people.map((identities, i) => [...identities, ...authors.filter((_, j) => places[j] === i)]);
  const unknown = people.length < authors.length ? authors.filter((_, j) => places[j] === undefined) : [];
  const members = [...known, ...unknown.map((author) => [author])];
  // The other platforms give a group's hand-in the id of one member.
  const hasGroupId = id !== undefined && (platform === 'moodle' || platform === 'brightspace');
  return members.length > 1 ? { names: hasGroupId ? [name, id] : [name], members } : undefined;
}

/** What tells the members of one group apart, the most reliable first. */
const MARKS: readonly ((identity: Identity) => string | undefined)[] = [
  ({ email }) => email?.toLowerCase(),
  ({ id }) => id,
  ({ login }) => login?.toLowerCase(),
  ({ name }) => wordsOf(name).toSorted().join(' ') || name,
];

/** The position of a person among the members of a group; `undefined` unless exactly one of them fits. */
export function indexOfPerson(person: Identity, members: readonly (readonly Identity[])[]): number | undefined {
  for (const markOf of MARKS) {
    const mark = markOf(person);
    const fitting = members.filter((identities) => identities.some((each) => markOf(each) === mark));
    if (mark !== undefined && fitting.length === 1) return members.indexOf(fitting[0]!);
  }
  return undefined;
}

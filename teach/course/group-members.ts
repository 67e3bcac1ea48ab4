/** Tells the members of a group apart, so that a setting for one of them does not reach the others. */
import type { Identity, Student } from '#teach/class/downloads/student';
import { isSameName } from '#teach/gradebook/names';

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

/** What tells people apart, the most reliable first. Each gives `undefined` if one of the two lacks it. */
const COMPARISONS: readonly ((one: Identity, other: Identity) => boolean | undefined)[] = [
  (one, other) => areEqual(one.email?.toLowerCase(), other.email?.toLowerCase()),
  (one, other) => areEqual(one.id, other.id),
  (one, other) => areEqual(one.login?.toLowerCase(), other.login?.toLowerCase()),
  (one, other) => isSameName(one.name, other.name),
];

function areEqual(one: string | undefined, other: string | undefined): boolean | undefined {
  return one === undefined || other === undefined ? undefined : one === other;
}

/** Whether the most reliable fact that both have is the same. */
export function isSamePerson(one: Identity, other: Identity): boolean {
  return COMPARISONS.map((compare) => compare(one, other)).find((result) => result !== undefined)!;
}

/** The position of a person among the members of a group; `undefined` unless exactly one of them fits. */
export function indexOfPerson(person: Identity, members: readonly (readonly Identity[])[]): number | undefined {
  for (const compare of COMPARISONS) {
    const fitting = members.filter((identities) => identities.some((each) => compare(each, person) === true));
    if (fitting.length === 1) return members.indexOf(fitting[0]!);
  }
  return undefined;
}

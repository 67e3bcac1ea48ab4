/** Finds the authors of one hand-in on the roster: by id, by account, by the name of a repository, or by name. */
import type { Identity, Platform, Student } from '#teach/class/downloads/student';
import { addressKey } from '#teach/hand-in/git-addresses';

import { RepositoryNames, membersOf } from './groups';
import { wordsOf } from './headers';
import { isSameName } from './names';
import type { Person, Roster, RosterFormat } from './roster';

/** The platform whose downloads have the `id` of the people of a roster. */
export const PLATFORM_OF_IDS: Partial<Record<RosterFormat, Platform>> = {
  canvas: 'canvas',
  'moodle-worksheet': 'moodle',
  blackboard: 'blackboard',
};

/** The result for one author of a hand-in. With a `doubt`, the people are only candidates. */
export interface Found {
  readonly people: readonly Person[];
  readonly isGroup?: boolean;
  readonly note?: string;
  readonly doubt?: string;
  readonly absent?: string;
}

type Author = Identity & Pick<Student, 'platform' | 'isGroup'>;

const AS_GROUP = { isGroup: true, note: 'Matched to the roster as a group.' };

export class RosterMatcher {
  private readonly authors: readonly Author[];
  /** The results of `named`. */
  private readonly byName = new Map<string, readonly Person[]>();
  /** The platforms whose ids are on the roster. */
  private readonly platforms = new Set<Platform | undefined>();
  private readonly repositories: RepositoryNames;

  constructor(
    private readonly roster: Roster,
    students: readonly Student[],
  ) {
    this.authors = students.flatMap(authorsOf);
    const plain = students.filter(({ platform }) => platform === undefined);
    this.repositories = new RepositoryNames(plain.map(repositoryNameOf), roster.people);
    for (const platform of new Set(this.authors.map((author) => author.platform)))
      if (this.hasIdsOf(platform)) this.platforms.add(platform);
  }

  find(student: Student): Found[] {
    const { people } = this.roster;
    const assigned = people.filter(({ handIn }) => handIn !== undefined && isCalled(student, handIn));
    const found = this.findAsWhole(student) ?? authorsOf(student).map((author) => this.findAuthor(author, student));
    // The column "hand-in" overrules everything else, but does not remove the other members of a group.
    const rest = found.map((each) => ({ ...each, people: each.people.filter(({ handIn }) => handIn === undefined) }));
    if (assigned.length > 0) {
      const isGroup = found.length > 1 || found.some((each) => each.people.length > 1 && each.doubt === undefined);
      const others = isGroup ? rest.filter(({ doubt, absent }) => (doubt ?? absent) === undefined) : [];
      const open = rest.filter(({ doubt, absent }) => (doubt ?? absent) !== undefined);
      return [{ people: assigned }, ...others, ...(open.length > assigned.length ? open : [])];
    }
    if (rest.some((each) => each.people.length > 0 || each.absent !== undefined)) return rest;
    return [{ people: [], note: `Not used for the gradebook: the roster assigns another hand-in to ${student.name}.` }];
  }

  /** A repository or the name of a group can stand for several people. */
  private findAsWhole(student: Student): Found[] | undefined {
    const addresses = addressesOf(student);
    const owners = this.roster.people.filter(({ repository }) => addresses.includes(addressKey(repository ?? '')));
    // A student can hand in the link to any repository, so the platform knows the author better.
    if (owners.length > 0 && student.platform === undefined) return [{ people: owners }];
    if (student.members !== undefined || this.named(student).length > 0) return undefined;
    if (student.platform === undefined && this.withId(student.name).length > 0) return undefined;
    // Moodle's download can have a copy of a group's hand-in per member, each with the id of this member.
    if (student.platform === 'moodle' && this.authors.filter(({ name }) => name === student.name).length > 1)
      return undefined;
    const members = membersOf(student.name, this.roster.people);
    if (student.platform === undefined && (members.length === 0 || this.byAccount(student, student).length > 0))
      return this.findByRepositoryName(student);
    // Canvas writes the group `C++` as `c`, which can be another group's name. So the id of its member decides.
    if (student.platform === 'canvas' && this.platforms.has('canvas')) {
      const [member] = this.byId(student);
      if (member?.group !== undefined && !members.includes(member)) return undefined;
    }
    return members.length > 0 ? [{ people: members, ...AS_GROUP }] : undefined;
  }

  private findByRepositoryName(student: Student): Found[] | undefined {
    const { readings, isUnusual } = this.repositories.read(repositoryNameOf(student));
    const accounts = this.byAccount(student, student);
    const people = [...new Set([...accounts, ...readings.flatMap((reading) => reading.people)])];
    const [reading, other] = readings;
    // A folder that is called like a login is this person's, whichever shorter login it ends with.
    const isLogin = accounts.length > 0 && addressesOf(student).length === 0;
    if (reading === undefined || (isLogin && !readings.some(({ isGroup, prefix }) => isGroup && prefix === '')))
      return undefined;
    if (other !== undefined || people.length > reading.people.length) return [oneOf(student, people)];
    if (!isUnusual || accounts.length > 0) return [{ people, ...(reading.isGroup && AS_GROUP) }];
    const doubt =
      `${student.name} can belong to ${people.map(label).join(' and ')}, or to somebody who is not on the roster, ` +
      'because the names of the other hand-ins begin differently.';
    return [{ people, doubt }];
  }

  private findAuthor(author: Author, student: Student): Found {
    const named = this.named(author);
    const isOwnId = this.isOwnPlatform(author.platform);
    const byId = this.byId(author).filter((person) => this.platforms.has(author.platform) || named.includes(person));
    if (isOwnId && byId.length === 1) {
      const person = byId[0]!;
      if (mayBeOnePerson(author, person) || membersOf(author.name, byId).length > 0) return { people: byId };
      // Moodle numbers groups and participants independently.
      if (author.platform === 'moodle' && this.roster.kinds.includes('group'))
        return { people: byId, doubt: `${label(author)} can be ${label(person)}, or a group that the roster lacks.` };
      return { people: byId, note: `Matched to the roster by id, although the name differs: ${label(person)}.` };
    }
    const byAccount = this.byAccount(author, student);
    const both = byId.filter((person) => byAccount.includes(person));
    const people = both.length > 0 ? both : [...byId, ...byAccount];
    if (people.length === 0) return this.findByName(author);
    // People type student numbers themselves, so such a number does not overrule the name of somebody else.
    const isContradicted = byAccount.length === 0 && named.length > 0 && !named.includes(people[0]!);
    return oneOf(author, isContradicted ? [...new Set([...people, ...named])] : people);
  }

  private findByName(author: Author): Found {
    // If the roster has the ids of the download, a person with another id is a namesake.
    const hasKnownId = author.id !== undefined && this.platforms.has(author.platform);
    const named = this.named(author);
    const people = named.filter(({ id }) => !hasKnownId || id === undefined);
    if (people.length === 0) {
      const namesake = named.length > 0 ? ` It has ${named.map(label).join(' and ')}.` : '';
      const isWorksheet = this.roster.format === 'moodle-worksheet' && namesake !== '';
      const hint = isWorksheet ? ' Is it the worksheet of another assignment?' : '';
      return { people, absent: `${label(author)} is not on the roster.${namesake}${hint}` };
    }
    if (people.length > 1) return oneOf(author, people);
    if (this.authors.some((other) => other !== author && isNamesake(other, author, this.named(other), people[0]!)))
      return { people, doubt: `Several hand-ins have the name of ${label(people[0]!)}.` };
    return { people, note: `Matched to the roster by name only: ${label(people[0]!)}.` };
  }

  /** An id of one system can by chance be an id of another. They are of one kind if most of their names agree. */
  private hasIdsOf(platform: Platform | undefined): boolean {
    if (this.isOwnPlatform(platform)) return true;
    const pairs = this.authors
      .filter((author) => author.platform === platform)
      .flatMap((author) => this.byId(author).map((person) => mayBeOnePerson(author, person)));
    return pairs.filter(Boolean).length > pairs.length / 2;
  }

  private isOwnPlatform(platform: Platform | undefined): boolean {
    return platform !== undefined && platform === PLATFORM_OF_IDS[this.roster.format];
  }

  private byId({ id, platform, isGroup }: Author): Person[] {
    if (id === undefined || isGroup === true) return [];
    if (this.isOwnPlatform(platform)) return this.withId(id, (person) => (person.id === undefined ? [] : [person.id]));
    // These numbers exist only inside their platform. Moodle's even differ from assignment to assignment.
    const isInternal = platform === 'moodle' || platform === 'canvas' || platform === 'brightspace';
    return isInternal && this.roster.format !== 'plain' ? [] : this.withId(id);
  }

  private withId(id: string, idsOf = (person: Person) => this.publicIds(person)): Person[] {
    const equal = (key: (value: string) => string): Person[] =>
      this.roster.people.filter((person) => idsOf(person).some((value) => key(value) === key(id)));
    const exact = equal((value) => value.toLowerCase());
    // A spreadsheet removes the leading zeros of a number.
    return exact.length > 0 ? exact : equal((value) => value.replace(/^0+(?=\d+$)/, ''));
  }

  private publicIds({ id, ids }: Person): readonly string[] {
    return this.roster.format === 'canvas' && id !== undefined ? ids.slice(1) : ids;
  }

  private byAccount(author: Author, student: Student): Person[] {
    // Without a platform, the name of a folder can be anything that identifies its author.
    const isFolder = author.platform === undefined && addressesOf(student).length === 0;
    const accounts = [author.email, author.login, author.platform === 'blackboard' ? author.id : undefined];
    const known = [...accounts, isFolder ? author.name : undefined].flatMap((value) => value?.toLowerCase() ?? []);
    const people = this.roster.people.filter(
      (person) =>
        [person.email, person.login].some((value) => value !== undefined && known.includes(value.toLowerCase())) ||
        (author.platform === 'brightspace' && hasIdInName(author, person)),
    );
    if (people.length > 0) return people;
    return [...new Set(known.flatMap((value) => (value === author.id?.toLowerCase() ? [] : this.withId(value))))];
  }

  private named({ name }: Identity): readonly Person[] {
    const people = this.byName.get(name) ?? this.roster.people.filter((person) => isSameName(person.name, name));
    this.byName.set(name, people);
    return people;
  }
}

function oneOf(author: Author, people: readonly Person[]): Found {
  if (people.length === 1) return { people };
  const candidates = people.map((person) => `${label(person)} in line ${person.line}`).join(' or ');
  return { people, doubt: `${label(author)} can be ${candidates} of the roster.` };
}

function isNamesake(other: Author, author: Author, namedLikeOther: readonly Person[], person: Person): boolean {
  const isSame = other.name === author.name && other.id === author.id && other.email === author.email;
  // The same author in two hand-ins is reported as a person with several hand-ins.
  return !isSame && namedLikeOther.includes(person);
}

function authorsOf(student: Student): Author[] {
  const members = student.members ?? [];
  return members.length === 0 ? [student] : members.map((member) => ({ ...member, platform: student.platform }));
}

function mayBeOnePerson(author: Author, person: Person): boolean {
  const hasNoName = author.name === author.id || [person.email, ...person.ids].includes(person.name);
  // A Latin letter alone is an initial, but one Chinese character can be a whole name.
  const words = wordsOf(person.name).filter((word) => !/^[a-z]$/.test(word));
  return hasNoName || words.some((word) => wordsOf(author.name).join('').includes(word));
}

/** A university can make Brightspace write the username or the student number beside the name, or instead of it. */
function hasIdInName({ name }: Author, person: Person): boolean {
  const words = name.toLowerCase().split(/[\s_]+/);
  return words.some((word, i) => {
    if (!person.ids.some((id) => id.toLowerCase() === word)) return false;
    return words.length === 1 || isSameName(person.name, words.toSpliced(i, 1).join(' '));
  });
}

/** The last name in the address of a repository, or the name of the folder into which it was cloned. */
function repositoryNameOf({ name }: Student): string {
  return name.toLowerCase().split('/').at(-1)!;
}

function addressesOf({ attempts }: Student): string[] {
  return attempts.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'repository' ? [addressKey(item.address)] : [])),
  );
}

/** Whether a cell of the column "hand-in" names this hand-in: by the end of its path, or by its id. */
export function isCalled({ id, attempts }: Student, text: string): boolean {
  const path = (value: string): string => `/${value.replaceAll('\\', '/').replace(/\/$/, '')}`.normalize();
  return text === id || attempts.some(({ source }) => path(source).endsWith(path(text)));
}

export function label({ name, id, email }: Identity): string {
  const detail = id ?? email;
  return detail === undefined || detail === name ? name : `${name} (${detail})`;
}

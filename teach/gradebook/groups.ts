/** The groups of a roster, and the repositories that are named after a group or a login. */
import { groupsOf } from '#teach/class/downloads/findings';

import { groupKey, isSameName } from './names';
import type { Person } from './roster';

/** The members of the group with this name. Its words can be in another order, if only one group fits then. */
export function membersOf(name: string, people: readonly Person[]): Person[] {
  const grouped = people.filter((person) => person.group !== undefined);
  const key = groupKey(name);
  const members = grouped.filter(({ group }) => groupKey(group!) === key);
  if (members.length > 0) return members;
  const fitting = grouped.filter(({ group }) => isSameName(group!, name));
  return commonGroup(fitting) === undefined ? [] : fitting;
}

/** The key of the group in which all these people are; `undefined` if there is none. */
export function commonGroup(people: readonly Person[]): string | undefined {
  const keys = new Set(people.map(({ group }) => group && groupKey(group)));
  return keys.size === 1 ? [...keys][0] : undefined;
}

/** One way to split the name of a repository into the assignment and the owner. */
export interface Reading {
  /** The assignment with its `-`, such as `cs440-store-`. It is empty if the name is only the owner. */
  readonly prefix: string;
  readonly people: readonly Person[];
  readonly isGroup: boolean;
}

/**
 * GitHub Classroom calls a repository ASSIGNMENT-OWNER, and Classroom 50 calls it CLASS-ASSIGNMENT-OWNER. Each of these
 * can contain `-`, so `lab1-mary-ann` ends with the logins `mary-ann` and `ann`. The other repositories of the class
 * decide, because they begin with the same assignment.
 */
export class RepositoryNames {
  private readonly readings: ReadonlyMap<string, readonly Reading[]>;
  /** For each prefix of a reading: how many names begin with it, and in how many an owner of the roster follows it. */
  private readonly uses = new Map<string, { readonly names: number; readonly owners: number }>();

  /** @param names in lower case */
  constructor(names: readonly string[], people: readonly Person[]) {
    this.readings = new Map(names.map((name) => [name, readingsOf(name, people)]));
    for (const [{ prefix }, ...others] of groupsOf([...this.readings.values()].flat(), (each) => each.prefix)) {
      const owners = others.length + 1;
      const count = prefix === '' ? owners : names.filter((name) => name.startsWith(prefix)).length;
      this.uses.set(prefix, { names: count, owners });
    }
  }

  /** The best readings of a name. They are unusual if the class suggests another prefix, and so an unknown owner. */
  read(name: string): { readonly readings: readonly Reading[]; readonly isUnusual: boolean } {
    const all = this.readings.get(name) ?? [];
    const most = Math.max(...all.map(({ prefix }) => this.uses.get(prefix)!.names));
    const readings = all.filter(({ prefix }) => this.uses.get(prefix)!.names === most);
    const isUnusual = readings.some((reading) => {
      const own = this.uses.get(reading.prefix)!;
      return [...this.uses].some(([prefix, { names, owners }]) => {
        if (prefix === reading.prefix || !name.startsWith(prefix)) return false;
        return names > own.names || (names === own.names && prefix !== '' && owners >= own.owners);
      });
    });
    return { readings, isUnusual };
  }
}

function readingsOf(name: string, people: readonly Person[]): Reading[] {
  const words = name.split('-');
  return words.flatMap((_, i) => {
    const owner = words.slice(i).join('-');
    const prefix = name.slice(0, name.length - owner.length);
    const users = people.filter((person) => accountsOf(person).includes(owner));
    // The number in `lab-1` is not the group "1", but that in `lab1-team-1` is.
    const canBeGroup = !/^\d*$/.test(owner) || /(?:^|-)(?:team|group)-$/.test(prefix);
    const members = canBeGroup ? membersOf(owner, people) : [];
    return [
      ...users.map((user) => ({ prefix, people: [user], isGroup: false })),
      ...(members.length > 0 ? [{ prefix, people: members, isGroup: true }] : []),
    ];
  });
}

/** Without a login, the username counts: a university's own git server has the accounts of its learning platform. */
function accountsOf({ login, ids }: Person): string[] {
  return (login === undefined ? ids.filter((id) => !/^\d+$/.test(id)) : [login]).map((each) => each.toLowerCase());
}

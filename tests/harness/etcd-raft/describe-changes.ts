import { ConfChangeV2, type Entry, EntryType } from '#kit/wire/raft';

import { describeChange } from './change-text';
import type { ComparedGroup } from './compared-group';
import type { ComparedNode } from './compared-node';

const utf8 = new TextDecoder();

interface Described {
  readonly state: Readonly<Record<string, string>>;
  readonly log: readonly string[];
}

/** Describes the nodes of a group: only what has changed since the last call. */
export class Changes {
  private readonly described = new Map<number, Described>();

  constructor(private readonly group: ComparedGroup) {}

  /** Returns one line for each member that has changed, listing its changes. */
  take(): string[] {
    return this.group.latestMembers.flatMap((id) => {
      const before = this.described.get(id) ?? { state: {}, log: [] };
      const after = describe(this.group.member(id), this.group.history);
      this.described.set(id, after);
      const changed = [...differentFields(before.state, after.state), ...differentEntries(before.log, after.log)];
      return changed.length === 0 ? [] : [`${id} ${changed.join(' ')}`];
    });
  }
}

const FIELDS = ['role', 'term', 'vote', 'leader', 'commit', 'voters', 'learners', 'next', 'autoLeave'];

function differentFields(before: Described['state'], after: Described['state']): string[] {
  return FIELDS.filter((field) => (before[field] ?? '') !== (after[field] ?? '')).map(
    (field) => `${field}=${after[field] ?? ''}`,
  );
}

function differentEntries(before: Described['log'], after: Described['log']): string[] {
  const isSame = (_: unknown, i: number): boolean => before[i] === after[i];
  const from = after.findIndex((entry, i) => !isSame(entry, i));
  if (from < 0 && before.length <= after.length) return [];
  const first = from < 0 ? after.length : from;
  return [`log=${first + 1}:${after.slice(first).join(',')}`];
}

function describe({ driver, disk }: ComparedNode, history: readonly Entry[]): Described {
  const { index: start } = disk.storage.truncated();
  const log = [...history.slice(0, start), ...disk.storage.entries()].map(describeEntry);
  if (driver === undefined) return { state: { role: 'down' }, log };
  const { role, term, vote, leader, commit } = driver.status;
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = driver.node.inspect().confState;
  const state = {
    role,
    term,
    vote,
    leader,
    commit,
    autoLeave,
    voters: `${voters.join('')}&${votersOutgoing.join('')}`,
    learners: learners.join(''),
    next: learnersNext.join(''),
  };
  return { state: Object.fromEntries(Object.entries(state).map(([field, value]) => [field, String(value)])), log };
}

/**
 * Formats a log entry as its term and its content, such as `3.x` or `3.auto:v4r3`. An empty entry of term 3 is just
 * `3`.
 */
function describeEntry({ term, data, entryType }: Entry): string {
  const content =
    entryType === EntryType.EntryConfChangeV2 ? describeChange(ConfChangeV2.decode(data)) : utf8.decode(data);
  return content === '' ? String(term) : `${term}.${content}`;
}

/** Words about a submission that the terminal and the pages share. They are plain text: escape them for a page. */
import { posix } from 'node:path';

import { quantity } from '#kit/quantity';
import type { FileAccount } from '#teach/hand-in/hand-in';

import type { Identity } from './downloads/student';
import type { SubmissionOrigin, SubmissionResult } from './results';

/** What tells a person from another one with the same name. */
export function idOf({ id, email, login }: Identity): string | undefined {
  return id ?? email ?? login;
}

/** `Ada Lovelace (101)`, or only the name if no id is known or the name has it, as `ada/my-kv` does. */
export function nameWithId(identity: Identity): string {
  const id = idOf(identity);
  const { name } = identity;
  return id === undefined || `${name}/`.startsWith(`${id}/`) || name.endsWith(` (${id})`) ? name : `${name} (${id})`;
}

/** Adds the id to the names of namesakes, or the key if the id does not tell them apart. */
export function withDistinctNames<Row extends SubmissionOrigin>(rows: readonly Row[]): Row[] {
  return rows.map((row) => {
    const namesakes = rows.filter((other) => other !== row && other.name === row.name);
    if (namesakes.length === 0) return row;
    const isDistinct = namesakes.every((other) => nameWithId(other) !== nameWithId(row));
    return { ...row, name: isDistinct ? nameWithId(row) : `${row.name} (${row.key})` };
  });
}

/** Where the files of a submission come from, as pairs of a label and a text. */
export function originFacts({ source, members, attempt, repository }: SubmissionOrigin): [string, string][] {
  const attemptWords = [
    attempt !== undefined && attempt.count > 1 ? `${attempt.number} of ${attempt.count}` : undefined,
    attempt?.time?.replace('T', ' '),
    attempt?.isLate === true ? 'marked as late' : undefined,
  ].filter((words) => words !== undefined);
  const facts: [string, string][] = [
    ['members', members?.map(nameWithId).join(', ') ?? ''],
    ['from', source],
    ['attempt', attemptWords.join(', ')],
    ['address', repository === undefined || repository.address === source ? '' : repository.address],
    [
      'commit',
      repository === undefined ? '' : `${repository.commit.slice(0, 12)}, ${repository.time.replace('T', ' ')}`,
    ],
  ];
  return facts.filter(([, text]) => text !== '');
}

/** `2 days late, which costs 20`; `undefined` if the submission is in time. */
export function latenessWords({ lateness }: SubmissionResult): string | undefined {
  if (lateness === undefined) return undefined;
  return `${quantity(lateness.days, 'day')} late, which costs ${lateness.penalty === 0 ? 'nothing' : lateness.penalty}`;
}

/** Files that have the same use for the same reason. */
export interface AccountGroup extends Omit<FileAccount, 'path'> {
  readonly paths: readonly string[];
}

/**
 * Groups an account by use and reason: ambiguous files first, ignored ones last.
 *
 * @param source if all paths begin with it or with its folder, they are shortened by this
 */
export function accountGroups(account: readonly FileAccount[], source = ''): AccountGroup[] {
  const prefix = (source === '' ? [] : [`${source}/`, `${posix.dirname(source)}/`]).find((folder) =>
    account.every(({ path }) => path.startsWith(folder) && path !== folder),
  );
  return (['ambiguous', 'used', 'ignored'] as const).flatMap((use) => {
    const byReason = new Map<string, string[]>();
    for (const file of account.filter((each) => each.use === use)) {
      if (!byReason.has(file.reason)) byReason.set(file.reason, []);
      byReason.get(file.reason)!.push(file.path.slice(prefix?.length));
    }
    return Array.from(byReason, ([reason, paths]) => ({ use, reason, paths }));
  });
}

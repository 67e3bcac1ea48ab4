/** Archives that hold a whole class: which are worth unpacking, and what becomes of their damaged entries. */
import { closeSync, fstatSync, openSync, readSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

import { makeFolder } from '#server/system/make-folder';
import { hasArchiveEnding } from '#teach/hand-in/archives/formats';
import type { FileAccount } from '#teach/hand-in/hand-in';

import type { Entry } from './entries';
import type { Findings } from './findings';

/** An entry that cannot be unpacked becomes an empty file, so that its student still has a row. */
export function addPlaceholder(folder: string, path: string): void {
  const file = join(folder, path);
  try {
    if (!file.startsWith(folder + sep)) return;
    makeFolder(dirname(file));
    writeFileSync(file, '', { flag: 'wx' });
  } catch {
    // The file exists, or its name cannot be written. The account names it in both cases.
  }
}

/** Marks the attempts of which a file that may be graded was not unpacked. */
export function withDamage({ attempts, account }: Findings, skipped: readonly FileAccount[]): Findings {
  const lost = skipped.filter(
    ({ path, use }) => use === 'ambiguous' && (/\.ts$/i.test(path) || hasArchiveEnding(path)),
  );
  const marked = attempts.map((found) => {
    const { items } = found.attempt;
    const file = lost.find(({ path }) => items.some(({ source }) => `${path}/`.startsWith(`${source}/`)));
    if (file === undefined) return found;
    const damage = `${file.path} was not unpacked. ${file.reason} Download the submissions again.`;
    return { ...found, attempt: { ...found.attempt, damage } };
  });
  return { attempts: marked, account: [...account, ...skipped] };
}

const PLATFORM_NAME =
  /_assignsubmission_|submission_\d|_\d{4}(?:-\d\d){5}|_\d+_\d+_|anon_\w{5}_|_(?:link|text)\.html|\d-\d+ - /;

/** A zip file ends with the list of its entries. This much of it has the last few hundred names. */
const LIST_BYTES = 65_536;

/**
 * Whether an archive among submissions is worth unpacking, because it may be the download of a platform. Unpacking the
 * archive of every student here would double the time of a dry run.
 */
export function mayBeDownload({ path }: Entry): boolean {
  let tail: string;
  try {
    const descriptor = openSync(path, 'r');
    const bytes = Buffer.alloc(LIST_BYTES);
    const length = readSync(descriptor, bytes, 0, LIST_BYTES, Math.max(0, fstatSync(descriptor).size - LIST_BYTES));
    closeSync(descriptor);
    tail = bytes.toString('latin1', 0, length);
  } catch {
    return false;
  }
  return PLATFORM_NAME.test(tail);
}

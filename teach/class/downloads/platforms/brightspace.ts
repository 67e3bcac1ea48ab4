/**
 * Brightspace (D2L) names a folder per attempt, or puts the same name before each file. The numbers are its own ids of
 * the student and of the assignment. Its gradebook has neither of them.
 *
 * ```text
 * 123-4567 - Ada Lovelace - Oct 1, 2026 924 PM/              a folder
 * 123-4567 - Ada Lovelace - 1 October 2026 2124 - kv.zip     without folders, in another language
 * 89-4567 - Team A - Ada Lovelace - Oct 1, 2026 924 PM/      a group, and the member who handed in
 * index.html                                                 the comments of all students
 * ```
 */
import type { FileAccount } from '#teach/hand-in/hand-in';

import { gitAddressesIn, withTexts } from '../addresses';
import { type Entry, entriesIn, itemOf, withoutEnding } from '../entries';
import { type Findings, type PlatformFindings, groupsOf, joinFindings, restOf } from '../findings';
import { brightspaceTime } from './brightspace-time';

interface BrightspaceName {
  readonly entry: Entry;
  readonly id: string;
  readonly name: string;
  readonly isGroup: boolean;
  /** The time as it is written. */
  readonly when: string;
  /** The name without the file, which is the same for all files of an attempt. */
  readonly head: string;
  /** Empty for a folder. */
  readonly file: string;
}

/** In every language, the time has a year, and later the minutes. */
const LIKE_TIME = /20\d\d\D.*\d\d/;

export function readBrightspace(entries: readonly Entry[]): PlatformFindings {
  const names = entries.flatMap(nameOf);
  const index = entries.filter(({ name, kind }) => names.length > 0 && name === 'index.html' && kind === 'file');
  const attempts = groupsOf(names, ({ head }) => head).map(attemptOf);
  return {
    ...joinFindings([...attempts, { attempts: [], account: index.map(accountOfIndex) }]),
    rest: restOf(entries, names).filter((entry) => !index.includes(entry)),
  };
}

function nameOf(entry: Entry): readonly BrightspaceName[] {
  const parts = entry.name.split(' - ');
  const id = /^(\d+)-\d+$/.exec(parts[0]!)?.[1];
  const place = parts.findIndex((part, i) => i > 1 && LIKE_TIME.test(part));
  if (id === undefined || place < 0) return [];
  const when = withoutEnding(parts[place]!).replace(/\.html$/, '');
  const [head, file] = [[...parts.slice(0, place), when].join(' - '), parts.slice(place + 1).join(' - ')];
  return [{ entry, id, name: parts[1]!.trim(), isGroup: place > 2, when, head, file }];
}

function attemptOf(names: readonly [BrightspaceName, ...BrightspaceName[]]): Findings {
  const [{ entry, id, name, isGroup, when, head }] = names;
  const isPage = (each: Entry): boolean => each.kind === 'file' && each.name.endsWith('.html');
  // A typed text is a page. In a folder with other files, a page is more likely a part of the project.
  const pagesOf = (each: Entry): readonly Entry[] => {
    const files = each.kind === 'folder' ? entriesIn(each) : [each];
    return files.every(isPage) ? files : [];
  };
  const files = names.filter((each) => pagesOf(each.entry).length === 0);
  const { items, account } = withTexts(
    files.map((each) => itemOf(each.entry, each.file || each.entry.name)),
    names.flatMap((each) => pagesOf(each.entry)),
  );
  const time = brightspaceTime(when);
  const unread = `The time "${when}" cannot be read. Set your language in Brightspace to English, and download again.`;
  const attempt = {
    items,
    source: entry.source,
    time,
    notes: time === undefined ? [unread] : [],
    feedbackPath: `${head}/feedback.zip`,
  };
  const doubtOfOrder = time === undefined ? unread : undefined;
  // Groups and students are numbered independently.
  const owner = `brightspace ${isGroup ? 'group' : 'student'} ${id}`;
  const label = head.slice(0, -when.length);
  const identity = { owner, name, id, ...(isGroup && { isGroup }) };
  return { attempts: [{ ...identity, platform: 'brightspace', attempt, label, doubtOfOrder }], account };
}

function accountOfIndex(entry: Entry): FileAccount {
  const addresses = gitAddressesIn(entry);
  const found = addresses.length === 0 ? '' : ` They name these repositories: ${addresses.join(', ')}.`;
  return { path: entry.source, use: 'ignored', reason: `It has the students' comments, which are not graded.${found}` };
}

/**
 * Moodle names a folder per student and kind of submission, or puts the same name before each file. The words after
 * the number are the names of its plugins, so they are the same in every language. See `mod_assign\downloader`.
 *
 * ```text
 * Ada Lovelace_123_assignsubmission_file_/           Moodle 3; later versions have no `_` at the end
 * Ada Lovelace_123_assignsubmission_file_kv.zip      without folders
 * Ada Lovelace_123_assignsubmission_onlinetext/      the text field
 * Participant_123_assignsubmission_file/             blind marking
 * Team A-Ada Lovelace_123_assignsubmission_file_/    a member of a group; later versions have `Team A_7_…` once
 * Default group_assignsubmission_file/               the students without a group
 * ```
 */
import { posix } from 'node:path';

import { wordsOf } from '#teach/gradebook/headers';

import { withTexts } from '../addresses';
import { type Entry, entriesIn, itemOf } from '../entries';
import { type Findings, type FoundAttempt, type PlatformFindings, groupsOf, joinFindings, restOf } from '../findings';

interface MoodleName {
  readonly entry: Entry;
  readonly name: string;
  /** The participant number, which holds for one assignment only, or the id of a group. */
  readonly id: string | undefined;
  readonly plugin: string;
  /** Empty for a folder. */
  readonly file: string;
}

const NAME = /^(?<name>.*?)(?:_(?<id>\d+))?_assignsubmission_(?<plugin>[a-z][a-z0-9]*)_?(?<file>.*)$/s;

export function readMoodle(entries: readonly Entry[]): PlatformFindings {
  const names = entries.flatMap((entry): MoodleName[] => {
    const { name = '', id, plugin, file = '' } = NAME.exec(entry.name)?.groups ?? {};
    return plugin === undefined ? [] : [{ entry, name, id, plugin, file }];
  });
  return { ...joinFindings(groupsOf(names, ownerOf).map(attemptOf)), rest: restOf(entries, names) };
}

const ONE_FOLDER = 'One folder has this id with two names. Give each download as its own argument, the older first.';

/**
 * Gives one owner to the attempts of a student whose name has changed between two downloads. A name does not tell
 * whether its number is a group's, so the names must share a word, or one must be that of blind marking.
 */
export function joinRenamed(all: readonly FoundAttempt[]): readonly FoundAttempt[] {
  const numbered = all.filter(({ platform, id }) => platform === 'moodle' && id !== undefined);
  const folderOf = ({ attempt }: FoundAttempt): string => posix.dirname(attempt.source);
  const isRenamed = (one: FoundAttempt, other: FoundAttempt): boolean => {
    if (wordsOf(one.name).some((word) => /\D\D/.test(word) && wordsOf(other.name).includes(word))) return true;
    return folderOf(one) !== folderOf(other) && [one.name, other.name].includes('Participant');
  };
  const changed = new Map<FoundAttempt, FoundAttempt>();
  for (const [first, ...others] of groupsOf(numbered, ({ id }) => id!))
    for (const other of others.filter(({ owner }) => owner !== first.owner)) {
      const doubtOfOrder = folderOf(first) === folderOf(other) ? ONE_FOLDER : undefined;
      if (isRenamed(first, other)) changed.set(other, { ...other, owner: first.owner, doubtOfOrder });
    }
  return all.map((attempt) => changed.get(attempt) ?? attempt);
}

/** The name is part of it, because groups and participants are numbered independently. */
function ownerOf({ name, id = '' }: MoodleName): string {
  return `moodle ${id} ${name}`;
}

function attemptOf(names: readonly [MoodleName, ...MoodleName[]]): Findings {
  const [{ name, id, entry }] = names;
  const entries = names.flatMap(({ entry: named, plugin, file }) => {
    const isText = plugin === 'onlinetext';
    if (isText && named.kind === 'folder') return entriesIn(named).map((inner) => ({ inner, isText, as: inner.name }));
    return [{ inner: named, isText, as: /^[^.]/.test(file) ? file : named.name }];
  });
  // The folder of the text field also has the files that the student has put into the text.
  const isPage = ({ isText, as }: (typeof entries)[number]): boolean => isText && as.endsWith('.html');
  const { items, account } = withTexts(
    entries.filter((each) => !isPage(each)).map(({ inner, as }) => itemOf(inner, as)),
    entries.filter(isPage).map(({ inner }) => inner),
  );
  // See `assignfeedback_file_zip_importer`. It takes the text after the first `_` for the id.
  const feedbackPath = id && `${name.replaceAll('_', ' ')}_${id}_assignsubmission_file_feedback.zip`;
  const attempt = { items: items.length > 0 ? items : [itemOf(entry, entry.name)], source: entry.source, feedbackPath };
  return {
    attempts: [{ owner: ownerOf(names[0]), platform: 'moodle', name: name || entry.name, id, attempt }],
    account,
  };
}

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
import { withTexts } from '../addresses';
import { type Entry, entriesIn, itemOf } from '../entries';
import { type Findings, type PlatformFindings, groupsOf, joinFindings, restOf } from '../findings';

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

/** Tells whether a release stores its data in a new format, so that they are worth keeping as a fixture. */
import { basename } from 'node:path';

import type { ReleaseArchive, ReleasedFiles } from '#harness/testing/released-files';

import { COURSE_FOLDER } from './sample-course';
import { jsonFields } from './sample-runs';

/** The kinds of stored data, each with its files and folders in the fixtures of a release. */
export const STORED_KINDS: Readonly<Record<string, readonly string[]>> = {
  cluster: ['data', 'export.jsonl'],
  course: [COURSE_FOLDER],
  replays: ['replays'],
};

/** The fields with which our JSON files name the version of their format. */
const VERSION_FIELD = /"(?:schema|typekv)": ?\d+/g;

/** The kinds in which `recorded` has another format than the last release in `kept` with this kind. */
export function kindsWithNewFormat(recorded: ReleaseArchive, kept: ReleasedFiles): string[] {
  return Object.keys(STORED_KINDS).filter((kind) => storedFormat(recorded, kind) !== latestFormat(kept, kind));
}

function latestFormat(files: ReleasedFiles, kind: string): string {
  const release = files.releasesWith(STORED_KINDS[kind]![0]!).at(-1);
  return release === undefined ? '' : storedFormat(files.of(release), kind);
}

/** The fields of all JSON files, and the versions that the files state. This cannot see a change inside a LevelDB. */
function storedFormat(archive: ReleaseArchive, kind: string): string {
  const tops = STORED_KINDS[kind]!;
  const paths = archive.list().filter((path) => tops.includes(path.split('/')[0]!));
  const traits = paths.flatMap((path) => traitsOf(path, archive.readText(path)).map((trait) => `${path} ${trait}`));
  return [...new Set(traits)].sort().join('\n');
}

function traitsOf(path: string, text: string): string[] {
  if (basename(path) === 'FORMAT') return [text];
  if (!/\.jsonl?$/.test(path)) return [];
  const documents = path.endsWith('.jsonl') ? text.trim().split('\n') : [text];
  const fields = jsonFields(documents.map((document): unknown => JSON.parse(document)));
  return [...fields, ...(text.match(VERSION_FIELD) ?? [])];
}

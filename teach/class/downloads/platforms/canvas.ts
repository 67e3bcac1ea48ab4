/**
 * Canvas puts the files of all students into one folder. Its `ContentZipper` and `QuizSubmissionZipper` name them:
 *
 * ```text
 * lovelaceada_LATE_123_4567_kv.zip           name, user id, file id, the student's file name
 * lovelaceada_123_link.html                  a link; _text.html is a text entry
 * LATE_anon_Ab3dE_4567_kv.zip                anonymous grading
 * lovelace_ada123_question_89_4567_kv.zip    an upload in a quiz
 * ```
 *
 * People give their own files such names, too: `lab1_2024_10_notes.zip`. So a name counts only if the folder as a
 * whole is what Canvas would write.
 */
import type { HandedItem } from '#teach/hand-in/hand-in';

import { readTextOrEmpty, withTexts } from '../addresses';
import { type Entry, isContainer, itemOf, withoutEnding } from '../entries';
import { type Findings, type PlatformFindings, groupsOf, joinFindings, restOf } from '../findings';

interface CanvasName {
  readonly entry: Entry;
  readonly name: string;
  readonly id: string;
  readonly isLate: boolean;
  /** 0 for a link or a text. */
  readonly fileId: number;
  readonly file: string;
  /** Whether it has a word that only Canvas writes. */
  readonly isMarked: boolean;
}

const ID = String.raw`(?<id>[1-9]\d*)`;
const FILE = String.raw`(?<fileId>[1-9]\d*)_(?<file>.+)`;
const TEXT = String.raw`(?:link|text)\.html`;
const MARKED = [
  `^(?<late>LATE_)?(?<name>anon_(?<id>[A-Za-z0-9]{5}))_(?:${FILE}|${TEXT})$`,
  `^(?<name>.*?)_?${ID}_question_\\d+_${FILE}$`,
  `^(?:(?<name>.*?)_)??(?<late>LATE|late)_${ID}_(?:${FILE}|${TEXT})$`,
  `^(?<name>.*)_${ID}_${TEXT}$`,
].map((pattern) => new RegExp(pattern, 's'));

/** @param studentsMin how many different names of students it takes to believe that the entries are from Canvas */
export function readCanvas(entries: readonly Entry[], studentsMin: number): PlatformFindings {
  const names = consistent(chooseReadings(entries.map(readingsOf)));
  const rest = restOf(entries, names);
  if (!isConvincing(names, { others: rest.filter(isContainer).length, studentsMin }))
    return { attempts: [], account: [], rest: entries };
  // A folder into which two downloads were unpacked can have a student's files both with and without LATE.
  const attempts = groupsOf(names, ({ id, isLate, name }) => `${id} ${isLate} ${name}`);
  return { ...joinFindings(attempts.map((attempt) => attemptOf(attempt, attempts.length === 1))), rest };
}

/** People number their files from 1, and Canvas's ids are rarely so small. */
const ID_MIN = 100;

/** @param others the number of other folders and archives beside the names */
function isConvincing(
  names: readonly CanvasName[],
  { others, studentsMin }: { readonly others: number; readonly studentsMin: number },
): boolean {
  const isEnough = new Set(names.map(({ name, id }) => name || id)).size >= studentsMin;
  const hasMark = names.some(({ isMarked, id, fileId }) => isMarked && (id.length > 2 || fileId >= ID_MIN));
  if (hasMark) return isEnough || others === 0;
  const isSeveral = new Set(names.map(({ id }) => id)).size > 1;
  return isEnough && (isSeveral || (names.length > others && names.every(({ fileId }) => fileId >= ID_MIN)));
}

/** A name has several readings if more than two numbers follow each other: `team_1_106_9004_kv.zip`. */
function readingsOf(entry: Entry): readonly CanvasName[] {
  const words = entry.name.split('_');
  const isNumber = (i: number): boolean => /^[1-9]\d*$/.test(words[i]!) && i < words.length - 1;
  const readings: CanvasName[] = [];
  for (let i = 1; i < words.length - 2; i++) {
    if (isNumber(i) && isNumber(i + 1)) {
      const [name, file] = [words.slice(0, i).join('_'), words.slice(i + 2).join('_')];
      readings.push({ entry, name, id: words[i]!, fileId: Number(words[i + 1]), file, isLate: false, isMarked: false });
    } else if (readings.length > 0) break;
  }
  for (const pattern of MARKED) {
    const { name = '', id, late, fileId = '0', file = '' } = pattern.exec(entry.name)?.groups ?? {};
    // A word after the two ids belongs to the student's own file name. Small numbers can be in a group's name.
    if (id === undefined || /_\d+_\d{3,}(?:_|$)/.test(name)) continue;
    const marked = { entry, name, id, fileId: Number(fileId), file, isLate: late !== undefined, isMarked: true };
    // `ada_123_4567_link.html` is a link of the group "ada 123", or Ada's file with the name `link.html`.
    return [marked, ...readings.filter((reading) => reading.name.length < name.length)];
  }
  return readings[0] !== undefined && isDate(readings[0]) ? [] : readings;
}

/** Whether the two numbers are a year and a month, or a date and a time. */
function isDate({ id, fileId }: CanvasName): boolean {
  if (/^20\d\d$/.test(id)) return fileId <= 12;
  return /^20\d\d[01]\d[0-3]\d$/.test(id) && fileId < 240_000;
}

/** Canvas numbers all files in sequence, so the files of one assignment have similar ids. That decides a reading. */
function chooseReadings(all: readonly (readonly CanvasName[])[]): readonly CanvasName[] {
  const known = all.flatMap(([only, other]) => (other === undefined && only?.fileId ? [only.fileId] : []));
  const median = known.sort((left, right) => left - right)[known.length >> 1];
  const distance = ({ id, fileId }: CanvasName): number =>
    median === undefined ? Number(id.length < 3) : Math.abs(Math.log(fileId === 0 ? 2 : fileId / median));
  return all.flatMap((readings) => [...readings].sort((left, right) => distance(left) - distance(right)).slice(0, 1));
}

/**
 * Leaves out the names that would merge students. In Canvas, two archives do not share a file id, and a user id has
 * one name, except for the few who were renamed. If most names contradict this, only those with a word of Canvas count.
 */
function consistent(names: readonly CanvasName[]): readonly CanvasName[] {
  const differ = (values: readonly string[]): boolean => new Set(values).size > 1;
  const byUser = groupsOf(names, ({ id }) => id).filter((group) => differ(group.map(({ name }) => name)));
  const byFile = groupsOf(
    names.filter(({ entry }) => isContainer(entry)),
    ({ name, fileId }) => `${fileId} ${name}`,
  ).filter((group) => differ(group.map(({ file }) => withoutEnding(file).replace(/ ?\(\d+\)/, ''))));
  // A name is the last name and the first name without a space. Usually only one of the two changes.
  const areUnrelated = (group: readonly CanvasName[]): boolean =>
    differ(group.map(({ name }) => name.slice(0, 3))) && differ(group.map(({ name }) => name.slice(-3)));
  const wrong = new Set([...byFile, ...byUser.filter(areUnrelated)].flat());
  const isMostlyRight = new Set([...wrong, ...byUser.flat()]).size * 2 <= names.length;
  return names.filter((name) => name.isMarked || (!wrong.has(name) && isMostlyRight));
}

/** @param isAlone whether no other attempt in the folder confirms that the names are from Canvas */
function attemptOf(names: readonly [CanvasName, ...CanvasName[]], isAlone: boolean): Findings {
  const [{ name, id, isLate, entry }] = names;
  const texts = names.filter(({ fileId }) => fileId === 0).map((text) => text.entry);
  const { items, account } = withTexts(filesOf(names.filter(({ fileId }) => fileId > 0)), texts);
  const sequence = names.reduce((max, { fileId }) => Math.max(max, fileId), 0) || undefined;
  const notes = [...(isLate ? ['The platform says that it is late.'] : []), ...joinNotes(names, isAlone)];
  const attempt = { items, source: entry.source, isLate, notes, feedbackPath: feedbackPathOf(names) };
  return {
    attempts: [{ owner: `canvas ${id}`, platform: 'canvas', name: name || id, id, attempt, sequence }],
    account,
  };
}

/** `cs_101_500_ada.zip` and `cs_101_501_ben.zip` can be two files of the student "cs", or the files of two students. */
function joinNotes(names: readonly CanvasName[], isAlone: boolean): readonly string[] {
  const joined = names.filter(({ entry }) => isAlone || isContainer(entry)).map(({ entry }) => entry.name);
  if (joined.length < 2) return [];
  return [
    `These were taken as the files of one student on Canvas: ${joined.join(', ')}. ` +
      'If they are by several students, rename each after its student.',
  ];
}

/**
 * See `infer_comment_context_from_filename` of Canvas. It takes the first two numbers in a name for the user and one of
 * their files, so a link, a text and a quiz get no feedback. The feedback gets that file's name, so a zip file is best.
 */
function feedbackPathOf(names: readonly CanvasName[]): string | undefined {
  const files = names.filter(({ id, fileId, entry }) => fileId > 0 && entry.name.includes(`_${id}_${fileId}_`));
  const chosen = files.find(({ file }) => /\.zip$/i.test(file)) ?? files[0];
  if (chosen === undefined) return undefined;
  const { name, id, fileId } = chosen;
  const start = name === `anon_${id}` ? 'anon' : name.replace(/[^\p{L}]/gu, '') || 'student';
  return `${start}_${id}_${fileId}_feedback.zip`;
}

/** Canvas's `make_unique_filename` adds a number, and later a UUID: `raw-api-1.ts`, `kv-2.tar.gz`, `kv.tar-1.gz`. */
const RESUBMITTED = /-(?:\d+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})(?=(?:\.[a-z]\w*)*\.\w+$)/;

function filesOf(names: readonly CanvasName[]): readonly HandedItem[] {
  const isSource = ({ file }: CanvasName): boolean => file.endsWith('.ts');
  return names.map((each) => {
    const original = each.file.replace(RESUBMITTED, '');
    if (original === each.file) return itemOf(each.entry, original);
    // The number is the student's own if a file imports this name, or if it tells two archives apart.
    const isOwn = isSource(each)
      ? names.some((other) => isSource(other) && readTextOrEmpty(other.entry).includes(`/${each.file.slice(0, -3)}`))
      : !/\.tar-\d+\./.test(each.file) &&
        names.some((other) => other !== each && other.file.replace(RESUBMITTED, '') === original);
    return itemOf(each.entry, isOwn ? each.file : original);
  });
}

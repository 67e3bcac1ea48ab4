/**
 * Decides what a folder or an archive is: a download of a platform, a folder of submissions, or one submission. The
 * decision rests on all entries of a folder, never on one name.
 */

import type { Course } from '#grader/catalogue/course';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { isForeign } from '#server/system/list-files';
import { DownloadAllowances, unpackDownload } from '#teach/hand-in/archives/unpack-download';
import type { FileAccount } from '#teach/hand-in/hand-in';
import { Unreadable, internalReason } from '#teach/hand-in/unreadable';

import { addPlaceholder, mayBeDownload, withDamage } from './download-archives';
import {
  type Entry,
  entriesIn,
  isContainer,
  isPackage,
  isProject,
  itemOf,
  mayHoldProject,
  withoutEnding,
} from './entries';
import { isClass, mayNameStudent } from './folder-names';
import { type Findings, type PlatformFindings, joinFindings } from './findings';
import { readBlackboard } from './platforms/blackboard';
import { readBrightspace } from './platforms/brightspace';
import { readCanvas } from './platforms/canvas';
import { readGradescope } from './platforms/gradescope';
import { readMoodle } from './platforms/moodle';

/** An archive can contain itself, so the search for downloads stops at this depth. */
const ARCHIVES_IN_ARCHIVES_MAX = 3;
/** No download is inside more folders. A deeper folder is left to the reader of the hand-in. */
const FOLDERS_MAX = 20;

/** Where the search is. */
interface Place {
  readonly course: Course;
  /** The folder for unpacked archives. */
  readonly scratch: string;
  /** They are shared by all archives in one argument of the command. */
  readonly allowances: DownloadAllowances;
  /** The number of folders around the entry. */
  readonly folders: number;
  /** The number of archives around the entry. */
  readonly depth: number;
  /** Whether the entry lies beside other submissions. It then is one student's, unless a platform has made it. */
  readonly isAmongOthers: boolean;
}

/** What a folder or an archive holds: the attempts of a class, or the work of one student with this name. */
type Content = Findings | { readonly student: string; readonly notes?: readonly string[] };

/** Finds the attempts in the arguments of the command. */
export async function findAttempts(entries: readonly Entry[], scratch: string, course: Course): Promise<Findings> {
  // With `download/*`, the shell gives the entries of a download as arguments.
  const named = await readPlatforms(entries, 2);
  const contents = new Map<Entry, Content>();
  const account: FileAccount[] = [];
  for (const entry of named.rest) {
    const file = entries.length > 1 && !isContainer(entry) ? accountOf(entry) : undefined;
    const place = { course, scratch, allowances: new DownloadAllowances(), folders: 0, depth: 0, isAmongOthers: false };
    if (file?.use === 'ignored') account.push(file);
    else contents.set(entry, await contentOf(entry, place));
  }
  // The files of one student count as Canvas's only now, because a whole download can have such a name, too.
  const singles = [...contents.keys()].filter((entry) => 'student' in contents.get(entry)!);
  const canvas = readCanvas(singles, 1);
  const others = [...contents].filter(([entry]) => !singles.includes(entry) || canvas.rest.includes(entry));
  const found = others.map(([entry, content]) => findingsOf(entry, content));
  return joinFindings([named, canvas, ...found, { attempts: [], account }]);
}

/** @param studentsMin how many students it takes to believe that names such as `a_1_2_b.zip` are from Canvas */
async function readPlatforms(entries: readonly Entry[], studentsMin: number): Promise<PlatformFindings> {
  // macOS adds `._NAME` beside each file on some disks.
  const isCandidate = ({ name, kind }: Entry): boolean => kind !== 'other' && !name.startsWith('._');
  const gradescope = await readGradescope(entries.filter(isCandidate));
  const brightspace = readBrightspace(gradescope.rest);
  const moodle = readMoodle(brightspace.rest);
  const blackboard = readBlackboard(moodle.rest);
  const canvas = readCanvas(blackboard.rest, studentsMin);
  const rest = [...canvas.rest, ...entries.filter((entry) => !isCandidate(entry))];
  return { ...joinFindings([gradescope, brightspace, moodle, blackboard, canvas]), rest };
}

/** An error in one entry must not end the search for the others. That entry then counts as one student's. */
async function contentOf(entry: Entry, place: Place): Promise<Content> {
  const student = withoutEnding(entry.name);
  try {
    if (entry.kind === 'folder') return place.folders < FOLDERS_MAX ? await contentOfFolder(entry, place) : { student };
    if (entry.kind !== 'file' || place.depth === ARCHIVES_IN_ARCHIVES_MAX) return { student };
    if (place.isAmongOthers && !mayBeDownload(entry)) return { student };
    return await contentOfArchive(entry, place);
  } catch (error) {
    const isExpected = error instanceof Unreadable || (error as NodeJS.ErrnoException).syscall !== undefined;
    const reason = isExpected ? (error as Error).message : internalReason(error);
    return { student, notes: [`If this is the download of a class, none of its students has a row. ${reason}`] };
  }
}

/** The unpacked files stay only if the archive is a download. So the archives of students do not add up. */
async function contentOfArchive(entry: Entry, place: Place): Promise<Content> {
  const path = makeTemporaryFolder('archive-', place.scratch);
  const giveBack = place.allowances.checkpoint();
  let content: Content | undefined;
  try {
    content = await unpackedContent(entry, path, place);
    return content;
  } finally {
    if (content === undefined || 'student' in content) {
      discardFiles(path);
      giveBack();
    }
  }
}

async function unpackedContent(entry: Entry, path: string, place: Place): Promise<Content> {
  const skipped = await unpackDownload(entry.path, path, place.allowances);
  const account = skipped.map((file) => ({ ...file, path: `${entry.source}/${file.path}` }));
  for (const file of skipped) if (file.use === 'ambiguous') addPlaceholder(path, file.path);
  const content = await contentOfFolder({ ...entry, path, kind: 'folder' }, { ...place, depth: place.depth + 1 });
  return 'student' in content ? content : withDamage(content, account);
}

/** A project needs this many students beside its own files to be a download into which someone has unpacked it. */
const STUDENTS_BESIDE_PROJECT_MIN = 3;

async function contentOfFolder(folder: Entry, place: Place): Promise<Content> {
  const student = withoutEnding(folder.name);
  const isOne = isProject(folder, place.course);
  const studentsMin = isOne ? STUDENTS_BESIDE_PROJECT_MIN : place.isAmongOthers ? 2 : 1;
  const named = await readPlatforms(entriesIn(folder), studentsMin);
  if (isOne && named.attempts.length < 2) return oneStudent(student, entriesIn(folder), place);
  const containers = named.rest.filter(isContainer);
  const account = named.rest.filter((entry) => !isContainer(entry)).map(accountOf);
  const isWrapper = named.attempts.length === 0 && containers.length === 1;
  const inner = { ...place, folders: place.folders + 1, isAmongOthers: place.isAmongOthers || !isWrapper };
  const contents: Content[] = [];
  for (const entry of containers) contents.push(await contentOf(entry, inner));
  const students = contents.filter((content) => 'student' in content);
  if (named.attempts.length === 0 && students.length === contents.length) {
    const names = students.map((inside) => inside.student);
    if (place.isAmongOthers || !isClass(student, names))
      return isWrapper ? { student, notes: students[0]!.notes } : oneStudent(student, containers, place);
  }
  const found = containers.map((entry, i) => findingsOf(entry, contents[i]!));
  return joinFindings([named, ...found, { attempts: [], account }]);
}

/** A folder with several projects can also be a section of the class, if their names may be those of students. */
function oneStudent(student: string, entries: readonly Entry[], { course }: Place): Content {
  const projects = entries.filter(
    (entry) => mayNameStudent(withoutEnding(entry.name)) && mayHoldProject(entry, course),
  );
  if (projects.length < 2) return { student };
  const note =
    `These were taken as the work of one student: ${projects.map(({ source }) => source).join(', ')}. ` +
    'If they are by several students, give each as an argument.';
  return { student, notes: [note] };
}

function findingsOf(entry: Entry, content: Content): Findings {
  if (!('student' in content)) return content;
  const attempt = { items: [itemOf(entry, entry.name)], source: entry.source, notes: content.notes };
  return { attempts: [{ owner: `path ${entry.path}`, name: content.student, attempt }], account: [] };
}

/** Accounts for an entry of a download that no platform has named, and that cannot hold a project. */
function accountOf(entry: Entry): FileAccount {
  const ignored = (reason: string): FileAccount => ({ path: entry.source, use: 'ignored', reason });
  if (isForeign(entry.name)) return ignored('A system or a package manager has made it.');
  if (isPackage(entry)) return ignored("It is TypeKV's package.");
  if (/\.(?:csv|tsv|xlsx?|ods|ya?ml)$|^(?:readme(?:\.\w+)?|index\.html)$/i.test(entry.name))
    return ignored('It is a list or a description, and not a hand-in.');
  const reason =
    entry.kind === 'other'
      ? 'It is a link or a device. If it leads to a hand-in, give this as an argument.'
      : "It is in no student's folder. If it is a hand-in, move it into a folder with the student's name.";
  return { path: entry.source, use: 'ambiguous', reason };
}

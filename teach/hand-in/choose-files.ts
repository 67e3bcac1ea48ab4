/**
 * Decides which version of each part is graded, or that the hand-in does not say.
 *
 * A hand-in can have several candidates for a part: folders, and loose files. A candidate is **shadowed** if the
 * student's own grade takes another one. The others are **eligible**, unless the instructor has made a choice. If the
 * work in the eligible candidates agrees, their files are merged. Otherwise they are **rivals**, and nothing is graded.
 * **Work** is every file that is not an untouched stub.
 */
import { posix } from 'node:path';

import type { Course } from '#grader/catalogue/course';

import type { Candidate, HandInFindings, SourceFile } from './findings';
import { standardFiles } from './part-files';

export interface PartChoice {
  /** The files to grade, each with its candidate. */
  readonly taken: readonly Version[];
  /** The candidates that contradict each other. If there are any, nothing is taken. */
  readonly rivals: readonly Candidate[];
  readonly notes: readonly string[];
}

/** A file, as one candidate has it. */
export interface Version extends SourceFile {
  readonly candidate: Candidate;
}

/**
 * Chooses the files of a part, and marks each file of its candidates as used, ambiguous or ignored.
 *
 * @param chosen the candidates that the instructor has chosen, of all parts
 */
export function choosePart(part: string, findings: HandInFindings, chosen: readonly Candidate[]): PartChoice {
  const { course } = findings;
  const all = findings.candidates.filter((candidate) => candidate.part === part);
  const hasInstructorChosen = chosen.length > 0;
  const eligible = eligibleCandidates(part, { all, chosen }, course);
  const shadowed = hasInstructorChosen ? [] : all.filter(isShadowed);

  const rivals = findRivals({ eligible, shadowed });
  const taken = rivals.length > 0 ? [] : merge(eligible);
  for (const version of versionsIn(all)) markVersion(version, { taken, rivals, hasInstructorChosen }, findings);

  if (rivals.length > 0) return { taken, rivals, notes: [] };
  return { taken, rivals, notes: [...notesOnTaken(part, taken, course), ...notesOnShadowed(shadowed, taken)] };
}

/** The candidates that can be graded. A choice of single files leaves the other files of the part open. */
function eligibleCandidates(
  part: string,
  { all, chosen }: Record<'all' | 'chosen', readonly Candidate[]>,
  course: Course,
): readonly Candidate[] {
  const chosenOfPart = chosen.filter((candidate) => candidate.part === part);
  const unshadowed = chosenOfPart.filter((candidate) => !isShadowed(candidate));
  const preferred = unshadowed.length > 0 ? unshadowed : chosenOfPart;

  const chosenNames = new Set(versionsIn(preferred).map(({ name }) => name));
  const hasAllFiles = standardFiles(part, course).every((name) => chosenNames.has(name));
  if (preferred.length > 0 && hasAllFiles) return preferred;

  const eligible = [...preferred];
  for (const candidate of all) {
    // A chosen file outside of labs/ brings the other files of the part that lie beside it.
    const isBesideChosen = preferred.some((other) => areLooseNeighbours(candidate, other));
    if (isShadowed(candidate) && !isBesideChosen) continue;
    const files = candidate.files.filter(({ name }) => !chosenNames.has(name));
    eligible.push({ ...candidate, files });
  }
  return eligible;
}

function areLooseNeighbours(one: Candidate, other: Candidate): boolean {
  return one.isLoose && other.isLoose && posix.dirname(one.path) === posix.dirname(other.path);
}

/** Finds the candidates between which the instructor must decide. There are none if the hand-in is clear. */
function findRivals({
  eligible,
  shadowed,
}: Record<'eligible' | 'shadowed', readonly Candidate[]>): readonly Candidate[] {
  const work = workIn(eligible);
  if (work.length === 0) {
    // The student's own grade finds only stubs. That is doubtful if there is work in another place.
    const elsewhere = shadowed.filter(hasWork);
    return elsewhere.length > 0 ? [...eligible, ...elsewhere] : [];
  }

  // A project without work hides nothing, because another project is graded. So the work that it shadows competes.
  const exposed = workIn(shadowed).filter(
    (version) => !hasWorkAt(version.candidate.shadowedBy!, work) && !hasCopy(work, version),
  );
  if (exposed.length > 0) return candidatesWith([...work, ...exposed]);

  const differing = work.filter((version) => hasOtherText(work, version));
  if (differing.length > 0) return candidatesWith(differing);

  // Loose files complete a folder. Two folders do not complete each other: the student has never run the mixture.
  const folders = eligible.filter((candidate) => !candidate.isLoose && hasWork(candidate));
  const workOfFolders = workIn(folders);
  const hasAllWork = ({ files }: Candidate): boolean => workOfFolders.every((version) => hasCopy(files, version));
  return folders.some(hasAllWork) ? [] : folders;
}

/** Whether some of the work is at or below the path `place`, or comes from a candidate that contains this path. */
function hasWorkAt(place: string, work: readonly Version[]): boolean {
  return work.some(
    ({ file, candidate }) => `${file.path}/`.startsWith(`${place}/`) || place.startsWith(`${candidate.path}/`),
  );
}

/**
 * Takes each file from the best candidate that has it. A folder is better than loose files, and more work is better
 * than less. A stub is taken only if there is nothing else.
 */
function merge(eligible: readonly Candidate[]): readonly Version[] {
  const ranked = eligible.toSorted((left, right) => {
    if (left.isLoose !== right.isLoose) return left.isLoose ? 1 : -1;
    return workIn([right]).length - workIn([left]).length;
  });
  const taken = new Map<string, Version>();
  for (const version of [...workIn(ranked), ...versionsIn(ranked)])
    if (!taken.has(version.name)) taken.set(version.name, version);
  return [...taken.values()];
}

interface Decision extends Omit<PartChoice, 'notes'> {
  readonly hasInstructorChosen: boolean;
}

function markVersion(version: Version, decision: Decision, findings: HandInFindings): void {
  const { file, name, candidate } = version;
  if (decision.taken.some((taken) => taken.file === file)) {
    const gradedPath = posix.join(candidate.part, name);
    const isInPlace = file.path.endsWith(`/${gradedPath}`);
    findings.mark(file, 'used', isInPlace ? 'It is graded.' : `It is graded as ${gradedPath}.`);
  } else if (decision.rivals.some((rival) => rival.path === candidate.path)) {
    findings.mark(file, 'ambiguous', `There are several versions of ${candidate.part}.`);
  } else {
    findings.mark(file, 'ignored', whyIgnored(version, decision));
  }
}

function whyIgnored({ isWork, name, text, candidate }: Version, { taken, hasInstructorChosen }: Decision): string {
  if (!isWork) return 'It is an untouched stub.';
  const graded = taken.find((version) => version.name === name);
  if (graded?.text === text) return `It is a copy of ${graded.file.path}.`;
  if (hasInstructorChosen) return 'The instructor has chosen other files.';
  if (isShadowed(candidate)) return `'npx typekv grade' in the project takes ${candidate.shadowedBy}.`;
  return 'Other files of its part are ambiguous.';
}

/** The standard files that a part lacks, although it has others. Such a part cannot be loaded. */
export function missingFiles(part: string, taken: readonly Version[], course: Course): readonly string[] {
  if (taken.length === 0) return [];
  const takenNames = new Set(taken.map(({ name }) => name));
  const missing = standardFiles(part, course).filter((name) => !takenNames.has(name));
  return missing.map((name) => `${part}/${name}`);
}

function notesOnTaken(part: string, taken: readonly Version[], course: Course): readonly string[] {
  if (taken.length === 0) return [`There is no ${part}/.`];
  const candidates = candidatesWith(taken);
  const paths = candidates.map(({ path }) => path);
  const notes = candidates.flatMap((candidate) => candidate.notes);

  const isMixed = candidates.length > 1 && candidates.some(({ isLoose }) => !isLoose);
  if (isMixed) notes.push(`The files of ${part} are from ${paths.join(' and ')}.`);
  for (const path of paths) if (/(?:^|\/)reference\//i.test(path)) notes.push(`${path} may be the reference solution.`);
  for (const path of missingFiles(part, taken, course)) notes.push(`There is no ${path}.`);
  if (!taken.some(({ isWork }) => isWork)) notes.push(`The files of ${part} are untouched stubs.`);
  return notes;
}

/** One note for each shadowed candidate that has work which is not graded. */
function notesOnShadowed(shadowed: readonly Candidate[], taken: readonly Version[]): readonly string[] {
  const notes: string[] = [];
  for (const { path, files, shadowedBy } of shadowed) {
    const hasOtherWork = files.some((file) => file.isWork && !hasCopy(taken, file));
    if (hasOtherWork)
      notes.push(`${path} was not graded, because 'npx typekv grade' in the project takes ${shadowedBy}.`);
  }
  return notes;
}

function isShadowed({ shadowedBy }: Candidate): boolean {
  return shadowedBy !== undefined;
}

function hasWork({ files }: Candidate): boolean {
  return files.some(({ isWork }) => isWork);
}

function versionsIn(candidates: readonly Candidate[]): Version[] {
  return candidates.flatMap((candidate) => candidate.files.map((file) => ({ ...file, candidate })));
}

function workIn(candidates: readonly Candidate[]): Version[] {
  return versionsIn(candidates).filter(({ isWork }) => isWork);
}

/** The candidates that these versions come from, each once. */
function candidatesWith(versions: readonly Version[]): Candidate[] {
  return [...new Set(versions.map(({ candidate }) => candidate))];
}

/** Whether one of the files has this name and this text. */
function hasCopy(files: readonly SourceFile[], { name, text }: SourceFile): boolean {
  return files.some((file) => file.name === name && file.text === text);
}

/** Whether one of the files has this name, but another text. */
function hasOtherText(files: readonly SourceFile[], { name, text }: SourceFile): boolean {
  return files.some((file) => file.name === name && file.text !== text);
}

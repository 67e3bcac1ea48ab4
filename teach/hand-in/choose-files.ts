/** Decides which version of each part is graded, or that the hand-in does not say. */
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

export interface Version extends SourceFile {
  readonly candidate: Candidate;
}

const versionsOf = (candidates: readonly Candidate[]): Version[] =>
  candidates.flatMap((candidate) => candidate.files.map((file) => ({ ...file, candidate })));
const workOf = (candidates: readonly Candidate[]): Version[] => versionsOf(candidates).filter(({ isWork }) => isWork);
const isIn = (files: readonly SourceFile[], { name, text }: SourceFile): boolean =>
  files.some((file) => file.name === name && file.text === text);

/** @param chosen the candidates that the instructor has chosen, of all parts */
export function choosePart(part: string, findings: HandInFindings, chosen: readonly Candidate[]): PartChoice {
  const all = findings.candidates.filter((candidate) => candidate.part === part);
  const running = inTheRunning(all, chosen, findings.course);
  const shadowed = chosen.length > 0 ? [] : all.filter(({ shadowedBy }) => shadowedBy !== undefined);
  const rivals = rivalsOf(running, shadowed);
  const taken = rivals.length > 0 ? [] : merge(running);
  for (const version of versionsOf(all)) {
    const { file, name, candidate } = version;
    const graded = posix.join(part, name);
    const asWhat = file.path.endsWith(`/${graded}`) ? '' : ` as ${graded}`;
    if (taken.some((each) => each.file === file)) findings.mark(file, 'used', `It is graded${asWhat}.`);
    else if (rivals.some(({ path }) => path === candidate.path))
      findings.mark(file, 'ambiguous', `There are several versions of ${part}.`);
    else findings.mark(file, 'ignored', whyIgnored(version, taken, chosen.length > 0));
  }
  if (rivals.length > 0) return { taken, rivals, notes: [] };
  const others = shadowed.filter((candidate) => workOf([candidate]).some((file) => !isIn(taken, file)));
  const notes = others.map(
    ({ path, shadowedBy }) => `${path} was not graded, because 'npx typekv grade' in the project takes ${shadowedBy}.`,
  );
  return { taken, rivals, notes: [...notesOn(part, taken, findings.course), ...notes] };
}

/** The candidates that can be graded. A choice of single files leaves the other files of the part open. */
function inTheRunning(all: readonly Candidate[], chosen: readonly Candidate[], course: Course): readonly Candidate[] {
  const isOwn = ({ shadowedBy }: Candidate): boolean => shadowedBy === undefined;
  const inChoice = chosen.filter(({ part }) => part === all[0]?.part);
  const preferred = inChoice.some(isOwn) ? inChoice.filter(isOwn) : inChoice;
  const names = new Set(versionsOf(preferred).map(({ name }) => name));
  if (preferred.some(({ part }) => standardFiles(part, course).every((name) => names.has(name)))) return preferred;
  // A chosen file outside of labs/ brings the other files of the part that lie beside it.
  const isBeside = ({ isLoose, path }: Candidate): boolean =>
    isLoose && preferred.some((each) => each.isLoose && posix.dirname(each.path) === posix.dirname(path));
  const rest = all
    .filter((each) => isOwn(each) || isBeside(each))
    .map((each) => ({ ...each, files: each.files.filter(({ name }) => !names.has(name)) }));
  return [...preferred, ...rest];
}

function rivalsOf(running: readonly Candidate[], shadowed: readonly Candidate[]): readonly Candidate[] {
  const work = workOf(running);
  const hasWork = (candidate: Candidate): boolean => workOf([candidate]).length > 0;
  // The student's own grade finds only stubs, but there is work in another place.
  if (work.length === 0) return shadowed.some(hasWork) ? [...running, ...shadowed.filter(hasWork)] : [];
  // A project without work hides nothing, because another project is graded.
  const isWorkedIn = (place: string): boolean =>
    work.some(
      ({ file, candidate }) => `${file.path}/`.startsWith(`${place}/`) || place.startsWith(`${candidate.path}/`),
    );
  const exposed = workOf(shadowed).filter((file) => !isWorkedIn(file.candidate.shadowedBy!) && !isIn(work, file));
  if (exposed.length > 0) return [...new Set([...work, ...exposed].map(({ candidate }) => candidate))];
  const differing = work.filter(({ name, text }) => work.some((other) => other.name === name && other.text !== text));
  if (differing.length > 0) return [...new Set(differing.map(({ candidate }) => candidate))];
  // Loose files complete a folder. Two folders do not complete each other: the student has never run the mixture.
  const folders = running.filter((candidate) => !candidate.isLoose && hasWork(candidate));
  const isComplete = ({ files }: Candidate): boolean => workOf(folders).every((file) => isIn(files, file));
  return folders.some(isComplete) ? [] : folders;
}

/** Takes each file from the candidate with the most work. A stub is taken only if there is nothing else. */
function merge(running: readonly Candidate[]): readonly Version[] {
  const ranked = [...running].sort(
    (left, right) => Number(left.isLoose) - Number(right.isLoose) || workOf([right]).length - workOf([left]).length,
  );
  const taken = new Map<string, Version>();
  for (const version of [...workOf(ranked), ...versionsOf(ranked)])
    if (!taken.has(version.name)) taken.set(version.name, version);
  return [...taken.values()];
}

function whyIgnored(version: Version, taken: readonly Version[], isChosen: boolean): string {
  const { isWork, name, candidate } = version;
  if (!isWork) return 'It is an untouched stub.';
  if (isIn(taken, version)) return `It is a copy of ${taken.find((each) => each.name === name)!.file.path}.`;
  if (isChosen) return 'The instructor has chosen other files.';
  if (candidate.shadowedBy !== undefined) return `'npx typekv grade' in the project takes ${candidate.shadowedBy}.`;
  return 'Other files of its part are ambiguous.';
}

/** The standard files that a part lacks, although it has others. Such a part cannot be loaded. */
export function missingFiles(part: string, taken: readonly Version[], course: Course): readonly string[] {
  const missing = standardFiles(part, course).filter((name) => !taken.some((file) => file.name === name));
  return taken.length === 0 ? [] : missing.map((name) => `${part}/${name}`);
}

function notesOn(part: string, taken: readonly Version[], course: Course): readonly string[] {
  if (taken.length === 0) return [`There is no ${part}/.`];
  const candidates = [...new Set(taken.map(({ candidate }) => candidate))];
  const isMixed = candidates.length > 1 && candidates.some(({ isLoose }) => !isLoose);
  return [
    ...candidates.flatMap(({ notes }) => notes),
    ...(isMixed ? [`The files of ${part} are from ${candidates.map(({ path }) => path).join(' and ')}.`] : []),
    ...candidates
      .filter(({ path }) => /(?:^|\/)reference\//i.test(path))
      .map(({ path }) => `${path} may be the reference solution.`),
    ...missingFiles(part, taken, course).map((path) => `There is no ${path}.`),
    ...(taken.some(({ isWork }) => isWork) ? [] : [`The files of ${part} are untouched stubs.`]),
  ];
}

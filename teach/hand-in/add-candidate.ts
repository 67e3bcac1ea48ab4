/** Reads the files of one version of a part, and adds them to the findings as a candidate. */
import { posix } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { isStub } from '#grader/next/find-stub';
import { encodingProblem } from '#kit/decode-text';

import type { TreeFile, TreeNode } from './file-tree';
import type { Candidate, HandInFindings, SourceFile } from './findings';
import { decodeSource, standardFiles } from './part-files';
import { type NamedFiles, isImported, readBytes } from './read-source';
import { reasonOf } from './unreadable';

/** The limits of a part. For comparison, the four labs of the reference have 33 files with 130 KB. */
const FILES_MAX = 500;
const BYTES_MAX = 2_000_000;
const TOO_LARGE = `It has more than ${FILES_MAX} source files, or more than ${BYTES_MAX / 1e6} MB of them.`;

/** What the search knows about a candidate before it looks at the files. */
export type Origin = Pick<Candidate, 'part' | 'shadowedBy' | 'repository'>;

export interface UnreadCandidate extends Omit<Candidate, 'files'> {
  readonly sources: NamedFiles;
  /** The folder or file that is reported if the sources exceed the limits. */
  readonly place: TreeNode;
}

/** A file that cannot be read is left out. If the part needs it, it also becomes an obstacle. */
export async function addCandidate(unread: UnreadCandidate, findings: HandInFindings): Promise<void> {
  const { sources, place, ...candidate } = unread;
  const { course } = findings;
  const addObstacle = (node: TreeNode, reason: string): void => {
    // The student's own grade does not read a shadowed candidate, so its problems must not stop our grade.
    if (candidate.shadowedBy === undefined) findings.obstacles.push({ node, reason });
  };

  const files: SourceFile[] = [];
  const notes = [...candidate.notes];
  let totalBytes = 0;
  for (const [file, name] of sources) {
    try {
      const bytes = await readBytes(file, findings);
      totalBytes += bytes.length;
      if (files.length === FILES_MAX || totalBytes > BYTES_MAX) {
        addObstacle(place, TOO_LARGE);
        return;
      }
      const { text, isWork, problem } = inspect(bytes, course);
      if (problem !== undefined) notes.push(`${file.path}: ${problem}.`);
      files.push({ file, name, bytes, text, isWork });
    } catch (error) {
      const reason = reasonOf(error);
      findings.mark(file, 'ignored', reason);
      const isNeeded =
        standardFiles(candidate.part, course).includes(name) || (await isImported(name, sources, findings));
      if (isNeeded) addObstacle(file, reason);
      else notes.push(`${file.path} was left out. ${reason}`);
    }
  }
  findings.allowances.sources.spend(files.length);
  if (files.length > 0) findings.candidates.push({ ...candidate, notes, files });
}

interface Content extends Pick<SourceFile, 'text' | 'isWork'> {
  /** What is wrong with the encoding. */
  readonly problem: string | undefined;
}

function inspect(bytes: Uint8Array, course: Course): Content {
  const text = decodeSource(bytes);
  // Versions are compared by their texts, so a file with an unknown encoding gets one character per byte.
  const comparable = text ?? Buffer.from(bytes).toString('latin1');
  return { text: comparable, isWork: !isStub(text ?? '', course), problem: encodingProblem(bytes) };
}

/** The note for a file that is graded under another name than its own. */
export function renamingNote(file: TreeFile, name: string): string {
  return `The file '${posix.basename(file.path)}' was taken for ${name}.`;
}

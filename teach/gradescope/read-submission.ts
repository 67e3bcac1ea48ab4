/**
 * The first step of the autograder: `node read-submission.js SUBMISSION RESULTS PART...`. It writes the files to grade
 * into `labs/`, and the notes for the student into `notes`. If there is nothing to grade, it writes the results.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { listWithLitter } from '#server/system/list-files';
import { standardFiles } from '#teach/hand-in/part-files';
import { readHandIn } from '#teach/hand-in/read-hand-in';

async function readSubmission(submission: string, results: string, parts: readonly string[]): Promise<void> {
  // Neither of these is the student's fault, so they end without results.
  if (listWithLitter(submission).length === 0) throw new Error(`${submission} is empty.`);
  if (parts.some((part) => standardFiles(part, EDITION).length === 0)) throw new Error('TypeKV is not installed.');
  const item = { kind: 'path', path: submission, name: 'submission', source: 'submission' } as const;
  const { files, notes, problem } = await readHandIn([item], { course: EDITION, parts, audience: 'student' });
  if (problem !== undefined) {
    const output = `Your submission was not graded. ${problem.reason}`;
    return writeFileSync(results, JSON.stringify({ score: 0, output, output_format: 'text' }));
  }
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join('labs', path)), { recursive: true });
    writeFileSync(join('labs', path), bytes);
  }
  writeFileSync('notes', notes.map((note) => `${note}\n`).join(''));
}

const [submission, results, ...parts] = process.argv.slice(2);
readSubmission(submission!, results!, parts).catch((error: unknown) => {
  console.error(error);
  process.exitCode = 2;
});

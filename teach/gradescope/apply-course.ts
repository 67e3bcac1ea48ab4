/**
 * The last step of an autograder with a course file: `node apply-course.js POLICY METADATA RESULTS`. It replaces the
 * points in the results with the score.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

import { decodeText } from '#kit/decode-text';
import {
  type GradescopeGrade,
  type GradescopePolicy,
  type SubmissionMetadata,
  scoredGrade,
} from '#teach/course/gradescope-score';

const read = (file: string): unknown => JSON.parse(decodeText(readFileSync(file)));

const [policy, metadata, results] = process.argv.slice(2) as [string, string, string];
try {
  const submission = (existsSync(metadata) ? read(metadata) : {}) as SubmissionMetadata;
  const grade = scoredGrade(read(results) as GradescopeGrade, read(policy) as GradescopePolicy, submission);
  writeFileSync(results, JSON.stringify(grade));
} catch (error) {
  console.error(`The score was not computed. ${String(error)}`);
  process.exitCode = 3;
}

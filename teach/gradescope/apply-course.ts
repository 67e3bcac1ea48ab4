/**
 * The last step of an autograder with a course file: `node apply-course.js POLICY METADATA RESULTS`. It replaces the
 * points in the results with the score.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

import {
  type GradescopeGrade,
  type GradescopePolicy,
  type SubmissionMetadata,
  scoredGrade,
} from '#teach/course/gradescope-score';
import { fields, list, number, optional, text, whyInvalid } from '#grader/shapes';

const GRADE = fields<GradescopeGrade>({
  score: optional(number),
  output: optional(text),
  tests: optional(list(fields({ number: text, score: number, max_score: number }))),
});

const read = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));

const [policy, metadata, results] = process.argv.slice(2) as [string, string, string];
try {
  const submission = (existsSync(metadata) ? read(metadata) : {}) as SubmissionMetadata;
  const points = read(results);
  const why = whyInvalid(points, GRADE);
  if (why !== undefined) throw new Error(`${results} is damaged: ${why}.`);
  const grade = scoredGrade(points as GradescopeGrade, read(policy) as GradescopePolicy, submission);
  writeFileSync(results, JSON.stringify(grade));
} catch (error) {
  console.error(`The score was not computed. ${String(error)}`);
  process.exitCode = 3;
}

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { UsageError } from '#grader/usage-error';
import { HELP_LEVELS } from '#harness/report/report-data';
import { decodeText } from '#kit/decode-text';

/**
 * Applies `typekv.help` of a project's `package.json`, where an edition has the course's level too. A student can
 * choose less help than the course gives, but not more.
 *
 * @throws UsageError for an unknown level
 */
export function withHelpOfProject(course: Course, project = '.'): Course {
  const chosen = chosenHelp(join(project, 'package.json'));
  if (chosen === undefined || chosen === 'full') return course;
  if (chosen === 'symptom-first') return course.with({ help: chosen });
  throw new UsageError(
    `package.json: typekv.help has the unknown value ${JSON.stringify(chosen)}. Use ${HELP_LEVELS.join(' or ')}.`,
  );
}

function chosenHelp(file: string): unknown {
  if (!existsSync(file)) return undefined;
  try {
    return (JSON.parse(decodeText(readFileSync(file))) as { typekv?: { help?: unknown } } | null)?.typekv?.help;
  } catch (error) {
    if (error instanceof SyntaxError) throw new UsageError(`package.json is not valid JSON: ${error.message}`);
    throw error;
  }
}

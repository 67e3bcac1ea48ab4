import { UsageError } from '#grader/usage-error';
import { CLASS_RESULTS } from '#teach/stored/class-shapes';
import { readStoredJson } from '#teach/stored/stored-files';

import type { ClassResults } from './results';

/**
 * Reads the `class.json` of an earlier run.
 *
 * @param option the command-line option that named the file, such as `--since`. It appears in error messages
 * @throws UsageError if the file is missing or is not a `class.json`
 */
export function readClassResults(option: string, file: string): ClassResults {
  const results = readStoredJson<ClassResults>(file, CLASS_RESULTS, 'grade the class into a new folder');
  if (results === undefined) throw new UsageError(`${option} ${file}: there is no such file.`);
  return results;
}

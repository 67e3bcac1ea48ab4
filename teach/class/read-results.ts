import { existsSync, readFileSync } from 'node:fs';

import { UsageError } from '#grader/usage-error';
import { isRecord } from '#harness/workers/pool/protocol';
import { decodeText } from '#kit/decode-text';

import type { ClassResults } from './results';

/**
 * Reads the `class.json` of an earlier run.
 *
 * @param option the command-line option that named the file, such as `--since`. It appears in error messages
 * @throws UsageError if the file is missing or is not a `class.json`
 */
export function readClassResults(option: string, file: string): ClassResults {
  if (!existsSync(file)) throw new UsageError(`${option} ${file}: there is no such file.`);
  const results = parse(file);
  if (
    results?.schema !== 1 ||
    !Array.isArray(results.submissions) ||
    !results.submissions.every(isRow) ||
    !Array.isArray(results.tests)
  )
    throw new UsageError(`${option} ${file}: this is not the class.json of an earlier run.`);
  return results as ClassResults;
}

function isRow(row: unknown): boolean {
  if (!isRecord(row) || !Array.isArray(row['tests'])) return false;
  return ['key', 'name', 'source', 'state'].every((field) => typeof row[field] === 'string');
}

function parse(file: string): Partial<ClassResults> | null {
  try {
    return JSON.parse(decodeText(readFileSync(file))) as Partial<ClassResults> | null;
  } catch {
    return null;
  }
}

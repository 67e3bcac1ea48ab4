import { readFileSync } from 'node:fs';

import { NotText, decodeExactly } from '#kit/decode-text';

import { UsageError } from './usage-error';

/**
 * Reads a file of a user in which every character counts, such as a page, a test or a course file.
 *
 * @param name how a message names the file
 * @param decode `decodeText` for a solution, which may lose characters
 * @throws UsageError if the file cannot be decoded
 */
export function readUserText(file: string, name = file, decode = decodeExactly): string {
  try {
    return decode(readFileSync(file));
  } catch (error) {
    throw error instanceof NotText ? new UsageError(`${name}: ${error.message}.`) : error;
  }
}

/** Reads and writes the files that `class`, `exam` and `term` keep for later runs. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

import { measureJson } from '#grader/json-text';
import { type Check, whyInvalid } from '#grader/shapes';
import { UsageError } from '#grader/usage-error';
import { NotText, decodeText } from '#kit/decode-text';
import { visibleText } from '#kit/visible-text';
import { writeDurably } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';

/** Our files have about ten levels. Unknown fields are written again, and `JSON.stringify` is recursive. */
const LEVELS_MAX = 100;

export class DamagedFile extends UsageError {
  /** @param remedy what to do without a backup, as the end of a sentence */
  constructor(file: string, why: string, remedy: string) {
    super(visibleText(`${file} is damaged: ${why}. Restore it from a backup, or ${remedy}.`));
  }
}

/**
 * @returns `undefined` if there is no such file
 * @throws DamagedFile
 */
export function readStoredText(file: string, remedy: string): string | undefined {
  if (!existsSync(file)) return undefined;
  if (!statSync(file).isFile()) throw new DamagedFile(file, 'it is not a file', remedy);
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw error instanceof NotText ? new DamagedFile(file, 'it is not text', remedy) : error;
  }
}

/**
 * @returns `undefined` if there is no such file
 * @throws DamagedFile
 */
export function readStoredJson<Content>(file: string, check: Check, remedy: string): Content | undefined {
  const text = readStoredText(file, remedy);
  if (text === undefined) return undefined;
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch {
    throw new DamagedFile(file, 'it is not JSON', remedy);
  }
  const why = measureJson(text).levels > LEVELS_MAX ? 'it is nested too deeply' : whyInvalid(content, check);
  if (why !== undefined) throw new DamagedFile(file, why, remedy);
  return content as Content;
}

/** Like `readStoredJson`, for a file that we can do without. A damaged one counts as missing. */
export function readCachedJson<Content>(file: string, check: Check): Content | undefined {
  try {
    return readStoredJson(file, check, 'delete it');
  } catch (error) {
    if (error instanceof DamagedFile) return undefined;
    throw error;
  }
}

/** Writes a file atomically, so that neither an interrupted run nor a power failure leaves a part of it. */
export function writeWhole(file: string, content: string | Uint8Array): void {
  makeFolder(dirname(file));
  writeDurably(file, content, { temporary: unfinishedName(file) });
}

/** The name that a file has while `writeWhole` writes it. */
export function unfinishedName(file: string): string {
  return `${file}.new`;
}

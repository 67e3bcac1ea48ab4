import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { Cause } from '#harness/verdict/cause';
import { sourceText } from '#harness/workers/loader/helper-files';
import { isForeign, listNames, isOwnTest } from '#server/system/list-files';

/** A stub in a file of a solution. */
export interface StubPlace {
  /** The function's name, for example `StandaloneStorage.write`. */
  readonly name: string;
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
}

/** Finds the stub that caused a failure, if one did. */
export function findStub(cause: Cause | undefined, folders: readonly string[]): StubPlace | undefined {
  if (cause?.kind !== 'stub' || cause.name === undefined) return undefined;
  const { name } = cause;
  for (const folder of folders.filter(existsSync)) {
    for (const file of filesIn(folder)) {
      const at = linesOf(file).findIndex((line) => line.includes(`NotImplemented('${cause.folder}: ${name}')`));
      if (at >= 0) return { name, file, line: at + 1 };
    }
  }
  return undefined;
}

/** Whether a function in the folder of a part is still a stub. */
export function hasStubs(folder: string): boolean {
  return filesIn(folder).some((file) => linesOf(file).some((line) => /^\s*throw new NotImplemented\('/.test(line)));
}

/** Whether no function in a part's folder is written yet. @param names only these files. Default: all */
export function areUntouched(folder: string, course: Course, names?: readonly string[]): boolean {
  const files = existsSync(folder) ? filesIn(folder).filter((file) => names?.includes(basename(file)) ?? true) : [];
  const sources = files.filter((file) => !isOwnTest(file));
  return sources.length > 0 && sources.every((file) => isStub(sourceText(file), course));
}

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?(?:\*\/|$)|'(?:\\.|[^'\\\n])*'?|"(?:\\.|[^"\\\n])*"?/g;
const STUB_BODY = /\{\s*throw new NotImplemented\(\s*''[\s,]*\)[\s;]*\}/g;
const STATEMENT = /\b(?:return|await|throw|if|for|while)\b|\bthis\./;
const FUNCTION_BODY = /\)\s*(?::[\w\s<>[\]|,.]{0,200}[\w>\]]\s*)?\{|\bconst\b[^;]{1,500}=>/;

/**
 * Whether no function of a file is written yet. We look at the code and not at a list of hashes, so the stubs of every
 * release are recognized, also after a formatter has changed them.
 */
export function isStub(text: string, course: Course): boolean {
  if (isAsAdded(text, course)) return true;
  if (!text.includes('NotImplemented(')) return false;
  const code = text.replace(COMMENT_OR_STRING, (found) => (found.startsWith('/') ? '' : "''"));
  const rest = code.replace(STUB_BODY, ';');
  return rest !== code && !STATEMENT.test(rest) && !FUNCTION_BODY.test(rest);
}

/** An own lab can also hand out complete files, such as the types of its messages. They are no work of a student. */
function isAsAdded(text: string, { addedStubs }: Course): boolean {
  const squeezed = (source: string): string =>
    source.replace(COMMENT_OR_STRING, (found) => (found.startsWith('/') ? '' : found)).replace(/[\s,;'"]/g, '');
  const given = [...addedStubs.values()];
  return given.length > 0 && given.map(squeezed).includes(squeezed(text));
}

function filesIn(folder: string): string[] {
  const names = listNames(folder).filter((name) => name.endsWith('.ts') && !isForeign(name));
  return names.map((name) => join(folder, name));
}

function linesOf(file: string): string[] {
  return sourceText(file).split('\n');
}

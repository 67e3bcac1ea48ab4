/**
 * Reads a file of `mutants/`. It has edits instead of a copy of the solution or a patch, so it stays valid while the
 * code around them changes.
 */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';

import { isBelow } from '#server/system/paths';
import { Setting } from '#teach/course/setting';
import { readLabFile, shown } from '#teach/labs/lab-folder';

/**
 * Returns the new texts of the files that a mutant changes, by their absolute paths.
 * @throws UsageError that names the file and the line
 */
export function readMutant(file: string, solution: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  const root = Setting.parse(readLabFile(file), shown(file), 'the mutant');
  for (const edit of root.items()) {
    const fields = edit.fields(['file', 'find', 'replace', 'remove']);
    const name = fields.file ?? edit.refuse('file is missing.');
    const path = findFile(name, solution);
    const old = textToReplace(edit, fields);
    const text = texts.get(path) ?? readLabFile(path);
    const replacement = fields.replace?.text() ?? '';
    texts.set(path, replaceOnce(text, old, replacement, path));
  }
  return texts.size > 0 ? texts : root.refuse('it has no edits.');
}

/** Returns the absolute path of a file of the solution. */
function findFile(name: Setting, solution: string): string {
  const path = resolve(solution, name.text());
  const exists = isBelow(solution, path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  if (!exists) name.refuse(`${shown(solution)}/ has no file ${name.text()}.`);
  return path;
}

/** An edit has either `remove`, or both `find` and `replace`. */
function textToReplace(
  edit: Setting,
  { find, replace, remove }: Partial<Record<'find' | 'replace' | 'remove', Setting>>,
): Setting {
  if (remove !== undefined) {
    const surplus = find ?? replace;
    if (surplus !== undefined) surplus.refuse('write either remove, or find and replace.');
    return remove;
  }
  if (find === undefined || replace === undefined) edit.refuse('it needs either remove, or find and replace.');
  return find;
}

/** Any white space matches any other, so that indentation and line breaks do not matter. */
function replaceOnce(text: string, old: Setting, replacement: string, path: string): string {
  const escaped = old.text().replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  const pattern = new RegExp(escaped.replace(/\s+/g, '\\s+'), 'g');
  const count = text.match(pattern)?.length ?? 0;
  if (count === 0) old.refuse(`${shown(path)} does not contain this text.`);
  if (count > 1) old.refuse(`${shown(path)} contains this text ${count} times. Add some of the code around it.`);
  return text.replace(pattern, () => replacement);
}

/** Reads and changes the files of a project in which a student may have written. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { changesBetween } from '#grader/line-changes';
import { readUserText } from '#grader/user-text';
import { decodeExactly, decodeText } from '#kit/decode-text';

/**
 * The text of a file for a merge; `undefined` if there is no such file.
 * @throws UsageError if it is not text
 */
export function readOwnText(project: string, path: string): string | undefined {
  const file = join(project, path);
  return existsSync(file) ? readUserText(file, path, decodeText) : undefined;
}

/**
 * The bytes with which `text` can replace a file. They are UTF-8, with a byte-order mark if the file has one. A
 * line that stays keeps its ending, and a new line ends like the first line of the file.
 *
 * @param name how a message names the file
 * @throws UsageError if `readOwnText` has lost characters of the file, because they would then be lost forever
 */
export function bytesToSave(file: string, text: string, name: string): Uint8Array {
  if (!existsSync(file)) return Buffer.from(text);
  const changes = changesBetween(splitLines(readUserText(file, name)), splitLines(text));

  const oldText = decodeExactly(readFileSync(file), { isVerbatim: true });
  const mark = oldText.startsWith('\ufeff') ? '\ufeff' : '';
  const ending = /\r\n?|\n/.exec(oldText)?.[0] ?? '\n';
  const saved = splitLines(oldText.slice(mark.length));
  for (const { begin, end, lines } of changes.toReversed())
    saved.splice(begin, end - begin, lines.join('').replaceAll('\n', ending));

  return Buffer.from(mark + saved.join(''));
}

/** The lines of a text, each with its ending. */
function splitLines(text: string): string[] {
  return text.split(/(?<=\n|\r(?!\n))/);
}

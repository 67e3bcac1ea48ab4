import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';

export const WAIT_MS = 90_000;

/** Returns a function that waits for a pattern in the output after the previous match. */
export function reader(child: ChildProcess): (pattern: RegExp) => Promise<string> {
  let unread = '';
  child.stdout!.setEncoding('utf8').on('data', (chunk: string) => (unread += chunk));
  return async (pattern) => {
    for (const end = Date.now() + WAIT_MS; Date.now() < end; await sleep(50)) {
      const text = stripVTControlCharacters(unread).replaceAll('\r', '');
      const match = pattern.exec(text);
      if (match === null) continue;
      unread = text.slice(match.index + match[0].length);
      return text.slice(0, match.index + match[0].length);
    }
    throw new Error(`The output does not match ${pattern}:\n${unread}`);
  };
}

import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';

/** The runner's watchdog ends a test that hangs. Before that, a long wait says what it waits for. */
const NOTICE_MS = 120_000;

/** Returns a function that waits for a pattern in the output after the previous match, as long as the process runs. */
export function reader(child: ChildProcess): (pattern: RegExp) => Promise<string> {
  const output = child.stdout!.setEncoding('utf8');
  let unread = '';
  output.on('data', (chunk: string) => (unread += chunk));
  return async (pattern) => {
    const mismatch = (): string => `The output does not match ${pattern}:\n${unread}`;
    using _notice = setTimeout(() => console.error(mismatch()), NOTICE_MS);
    for (; ; await sleep(50)) {
      const text = stripVTControlCharacters(unread).replaceAll('\r', '');
      const match = pattern.exec(text);
      if (match !== null) {
        unread = text.slice(match.index + match[0].length);
        return text.slice(0, match.index + match[0].length);
      }
      if (output.closed) throw new Error(mismatch());
    }
  };
}

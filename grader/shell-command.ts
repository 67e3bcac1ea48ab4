import { platform } from 'node:os';

/** Joins words to a command line, and quotes those that need it. */
export function shellCommand(words: readonly string[], system: NodeJS.Platform = platform()): string {
  return words.map(system === 'win32' ? quoteForWindows : quote).join(' ');
}

/** Quotes a word for Windows shells. No escaping is needed, because file names there cannot contain double quotes. */
function quoteForWindows(word: string): string {
  return /^[\w./,=-]+$/.test(word) ? word : `"${word}"`;
}

/** Quotes a word for a shell. */
function quote(word: string): string {
  return /^[\w./,=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

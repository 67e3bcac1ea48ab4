import { platform } from 'node:os';

/** Joins words to a command line, and quotes those that need it. */
export function shellCommand(words: readonly string[], system: NodeJS.Platform = platform()): string {
  return words.map(system === 'win32' ? quoteForWindows : quote).join(' ');
}

/**
 * Quotes a word for Windows. cmd and PowerShell both understand double quotes, and PowerShell needs them around a
 * comma. If PowerShell would change the word even inside of them, it gets single quotes, which cmd does not know.
 */
function quoteForWindows(word: string): string {
  if (/[$`"]/.test(word)) return `'${word.replaceAll("'", "''")}'`;
  return /^[\w./=-]+$/.test(word) ? word : `"${word}"`;
}

/** Quotes a word for a shell. */
function quote(word: string): string {
  return /^[\w./,=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * Breaks a command between its options into lines of at most `width` characters, which a shell reads as one command.
 * The shells of Windows have no common way to continue a line, so there it stays whole.
 */
export function breakCommand(command: string, width: number, system: NodeJS.Platform = platform()): string[] {
  if (command.length <= width || system === 'win32') return [command];
  const [first = '', ...options] = command.match(/(?:'[^']*'|\\.|(?! --).)+| (?:'[^']*'|\\.|(?! --).)+/g) ?? [];
  const lines = [first];
  options.forEach((option, i) => {
    const room = width - (i === options.length - 1 ? 0 : CONTINUED.length);
    if (lines.at(-1)!.length + option.length <= room) lines.push(lines.pop()! + option);
    else lines.push(`${lines.pop()!}${CONTINUED}`, ` ${option}`);
  });
  return lines;
}

const CONTINUED = ' \\';

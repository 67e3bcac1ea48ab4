import { visibleText } from '#kit/visible-text';

/**
 * Prints a line for people. It may contain text of a solution, of a client, or the name of a file: none of them
 * controls the terminal.
 */
export function print(line: string): void {
  process.stdout.write(`${visibleText(line)}\n`);
}

/** The same for the standard error. */
export function printError(line: string): void {
  process.stderr.write(`${visibleText(line)}\n`);
}

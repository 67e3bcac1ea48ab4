import { visibleText } from '#kit/visible-text';

/**
 * Prints a line for the user. The line may contain text from a solution, a client or a file name, so terminal control
 * characters are neutralized.
 */
export function print(line: string): void {
  process.stdout.write(`${visibleText(line)}\n`);
}

/** Like `print`, but to standard error. */
export function printError(line: string): void {
  process.stderr.write(`${visibleText(line)}\n`);
}

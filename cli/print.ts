import { type TextOutput, styleFor } from '#grader/output/terminal';
import { wrap } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';

/**
 * Prints a line for the user. The line may contain text from a solution, a client or a file name, so terminal control
 * characters are neutralized.
 */
export function print(line: string): void {
  process.stdout.write(`${fitted(visibleText(line), process.stdout)}\n`);
}

/** Like `print`, but to standard error. */
export function printError(line: string): void {
  process.stderr.write(`${fitted(visibleText(line), process.stderr)}\n`);
}

/** Matches a line whose layout matters: it is indented, has columns, or is a command. */
const LAID_OUT = /^ | {2}|^np[mx] /;

/** Matches a sentence that ends in a command: `For help, run: npx typekv grade --help`. */
const WITH_COMMAND = /^(.*?:) (np[mx] .*)$/;

/**
 * Wraps the sentences of a text for a terminal. A command at the end of a sentence is not broken, so that it can be
 * copied. Files and pipes get each message on one line, because programs search them.
 */
export function fitted(text: string, out: TextOutput): string {
  if (out.isTTY !== true) return text;
  const { columns } = styleFor(out);
  const fit = (line: string): string[] => {
    if (line.length <= columns || LAID_OUT.test(line)) return [line];
    const [, sentence = line, command] = WITH_COMMAND.exec(line) ?? [];
    return [...wrap(sentence, columns), ...(command === undefined ? [] : [`  ${command}`])];
  };
  return text.split('\n').flatMap(fit).join('\n');
}

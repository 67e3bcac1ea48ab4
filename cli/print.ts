import { type TextOutput, styleFor } from '#grader/output/terminal';
import { wrap } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';

/**
 * Prints a line for the user. The line may contain text from a solution, a client or a file name, so terminal control
 * characters are neutralized. A terminal gets it wrapped: see `fitted`.
 */
export function print(line: string): void {
  process.stdout.write(`${fitted(visibleText(line), process.stdout)}\n`);
}

/** Like `print`, but to standard error. */
export function printError(line: string): void {
  process.stderr.write(`${fitted(visibleText(line), process.stderr)}\n`);
}

const printedWarnings = new Set<string>();

/** Prints a warning, unless it has been printed before: a command may read the same file several times. */
export function warnOnce(message: string): void {
  if (!printedWarnings.has(message)) printError(`Warning: ${message}`);
  printedWarnings.add(message);
}

/** Like `print`, for text that must stay as it is: what a solution prints, or code. */
export function printUnwrapped(line: string): void {
  process.stdout.write(`${visibleText(line)}\n`);
}

/** Like `printUnwrapped`, but to standard error. */
export function printErrorUnwrapped(line: string): void {
  process.stderr.write(`${visibleText(line)}\n`);
}

/** Matches a line whose layout matters: it is indented, has columns, or is a command. */
const LAID_OUT = /^ | {2}|^np[mx] /;

/** Matches a sentence that ends in a command: `For help, run: npx typekv grade --help`. */
const WITH_COMMAND = /^(.*?:) (np[mx] .*)$/;

/** Matches a command within a sentence, up to the next punctuation mark, or a quoted text such as a key. */
const UNBREAKABLE = /\b(?:np[mx]|mariadb) .*?(?=[.,;] |$)|"(?:\\.|[^"\\])*"/g;

/** Stands for a space at which no line may end. No text has it, because `visibleText` replaces it. */
const TIE = '\0';

/**
 * Wraps the sentences of a text for a terminal. Commands and quoted texts are not broken, so that they can be copied.
 * Files and pipes get each message on one line, because programs search them.
 */
export function fitted(text: string, out: TextOutput): string {
  if (out.isTTY !== true) return text;
  const { columns } = styleFor(out);
  const fit = (line: string): string[] => {
    if (line.length <= columns || LAID_OUT.test(line)) return [line];
    const [, sentence = line, command] = WITH_COMMAND.exec(line) ?? [];
    const tied = sentence.replace(UNBREAKABLE, (words) => words.replaceAll(' ', TIE));
    const lines = wrap(tied, columns).map((each) => each.replaceAll(TIE, ' '));
    return [...lines, ...(command === undefined ? [] : [`  ${command}`])];
  };
  return text.split('\n').flatMap(fit).join('\n');
}

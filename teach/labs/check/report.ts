/** The report of `lab check`, and its layout in a terminal. */
import { createColors } from 'picocolors';

import { styleFor } from '#grader/output/terminal';
import { breakCommand } from '#grader/shell-command';
import { wrap, wrapText } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';

/** The result of one step. Only `FAILED` fails the command. */
export interface Section {
  readonly status: 'ok' | 'advice' | 'FAILED';
  readonly summary: string;
  readonly details?: readonly Detail[];
}

export interface Detail {
  /** It begins with the file and the line, if there are any. */
  readonly text: string;
  /** Code or a message, which is indented below the text. */
  readonly quoted?: readonly string[];
  readonly command?: string;
}

const LABEL_WIDTH = 8;
const COLORS = { ok: 'green', advice: 'yellow', FAILED: 'red' } as const;

/** A section that fails if there are mistakes. */
export function sectionOf(mistakes: readonly Detail[], summaries: { ok: string; failed: string }): Section {
  if (mistakes.length === 0) return { status: 'ok', summary: summaries.ok };
  return { status: 'FAILED', summary: summaries.failed, details: mistakes };
}

export function printSection({ status, summary, details = [] }: Section): void {
  const { color, columns } = styleFor(process.stdout);
  const room = columns - LABEL_WIDTH;
  const linesOf = ({ text, quoted = [], command }: Detail): string[] => [
    ...wrap(visibleText(text), room),
    ...quoted.flatMap((line) => wrapText(visibleText(`  ${line}`), room).split('\n')),
    ...(command === undefined ? [] : breakCommand(visibleText(command), room - 2).map((line) => `  ${line}`)),
  ];
  const [first, ...rest] = [{ text: summary }, ...details].flatMap(linesOf);
  const label = createColors(color)[COLORS[status]](status.padEnd(LABEL_WIDTH));
  process.stdout.write([label + first, ...rest.map((line) => ' '.repeat(LABEL_WIDTH) + line), ''].join('\n'));
}

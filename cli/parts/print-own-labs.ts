import { type Course, EDITION } from '#grader/catalogue/course';
import { styleFor } from '#grader/output/terminal';
import { type GradedCode, commandForPart } from '#grader/run/explain/replay-command';
import { wrap } from '#harness/report/text/wrap';
import type { Part } from '#kit/parts';
import { visibleText } from '#kit/visible-text';

const IN_PROJECT: GradedCode = { course: EDITION, solution: { name: 'labs', folder: 'labs' }, assumed: new Set() };

/**
 * Names the instructor's own labs, each with a command, because commands leave them out unless the user names them.
 * Empty if there are none, or if the course has no other parts.
 */
export function printOwnLabs(command: 'grade' | 'next', code = IN_PROJECT, labs = leftOutLabs(code.course)): string {
  const lines = labs.flatMap(({ name, title }) => [
    '',
    ...wrap(`Your course has its own lab ${name}, ${visibleText(title)}:`, styleFor(process.stdout).columns),
    `  ${commandForPart(command, name, code)}`,
  ]);
  return lines.map((line) => `${line}\n`).join('');
}

function leftOutLabs({ ownParts, defaultParts }: Course): readonly Part[] {
  return ownParts.filter((part) => !defaultParts.includes(part));
}

import { defaultParts } from '#grader/catalogue/used-parts';
import { styleFor } from '#grader/output/terminal';
import { type GradedCode, commandForPart } from '#grader/run/explain/replay-command';
import { wrap } from '#harness/report/text/wrap';
import { PARTS, type Part } from '#kit/parts';
import { visibleText } from '#kit/visible-text';

const IN_PROJECT: GradedCode = { solution: { name: 'labs', folder: 'labs' }, assumed: new Set() };

/**
 * Names the instructor's own labs, each with a command, because commands leave them out unless the user names them.
 * Empty if there are none, or if the course has no other parts.
 */
export function printOwnLabs(command: 'grade' | 'next', code = IN_PROJECT, labs = leftOutLabs()): string {
  const lines = labs.flatMap(({ name, title }) => [
    '',
    ...wrap(`Your course has its own lab ${name}, ${visibleText(title)}:`, styleFor(process.stdout).columns),
    `  ${commandForPart(command, name, code)}`,
  ]);
  return lines.map((line) => `${line}\n`).join('');
}

function leftOutLabs(): readonly Part[] {
  return ownParts().filter((part) => !defaultParts().includes(part));
}

export function ownParts(): readonly Part[] {
  return PARTS.filter(({ isOwnLab }) => isOwnLab === true);
}

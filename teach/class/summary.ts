/** The last lines of `class`, and its exit code. */
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print } from '#cli/print';
import { quantity } from '#kit/quantity';

import type { ClassResults } from './results';

export function summarize({ submissions }: ClassResults, page: string): ExitCode {
  const count = (state: string): number => submissions.filter((submission) => submission.state === state).length;
  const [unreadable, open] = [count('unreadable'), count('no verdict')];
  print(`Graded ${quantity(count('graded'), 'submission')}. Open ${page}.`);
  if (unreadable > 0) print(`${quantity(unreadable, 'submission')} cannot be read. The reasons are in the results.`);
  if (open > 0) print(`${quantity(open, 'submission')} without a verdict. Run the same command again to grade them.`);
  return open > 0 ? EXIT.internalError : EXIT.pass;
}

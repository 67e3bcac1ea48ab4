/** Every question that a command asks its user. */
import { createInterface } from 'node:readline/promises';

import { hideProgress } from './progress/progress';

/** Whether a person can see a question and answer it. */
export function canAsk(): boolean {
  return process.stdin.isTTY && (process.stdout.isTTY || process.stderr.isTTY);
}

/**
 * Asks a question that is answered with yes or no. Ctrl-C and Ctrl-D mean no.
 * @param canLoseData whether a yes can lose data. If so, an empty answer and the lack of a terminal mean no, and the
 *   command needs the option `--yes`. Otherwise they mean yes
 */
export async function confirm(question: string, { canLoseData }: { readonly canLoseData: boolean }): Promise<boolean> {
  if (!canAsk()) return !canLoseData;
  hideProgress();
  const output = process.stderr.isTTY ? process.stderr : process.stdout;
  const terminal = createInterface({ input: process.stdin, output });
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('no')));
  const asked = terminal.question(`${question} ${canLoseData ? '[y/N]' : '[Y/n]'} `).catch(() => 'no');
  const answer = (await Promise.race([asked, closed])).trim();
  terminal.close();
  return canLoseData ? /^y(?:es)?$/i.test(answer) : !/^n/i.test(answer);
}

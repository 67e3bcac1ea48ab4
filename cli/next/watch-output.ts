/** Writes the screens of `next --watch` to a terminal, or to a pipe or a file. */
import { isDeepStrictEqual } from 'node:util';

import { changesBetween } from '#grader/line-changes';
import { canRedraw } from '#grader/output/terminal';
import { print } from '#cli/print';
import { CLEAR_SCREEN } from '#cli/watch-solution';

import type { PrintedScreen } from './watch-screen';

/** The lines around a list of problems. The background task in `.vscode/tasks.json` waits for them. */
const [PROBLEMS_BEGIN, PROBLEMS_END] = ['TypeKV: problems begin', 'TypeKV: problems end'];

export class WatchOutput {
  readonly redraws = canRedraw(process.stdout);
  private drawn: readonly string[] | undefined;
  private problems: string | undefined;

  /** @param isFinal whether nothing runs any more */
  draw(screen: PrintedScreen, isFinal: boolean): void {
    if (this.redraws) this.replaceScreen(screen);
    else this.appendToLog(screen, isFinal);
  }

  private replaceScreen({ body, footer }: PrintedScreen): void {
    const lines = [...body, ...footer];
    if (!isDeepStrictEqual(lines, this.drawn)) process.stdout.write(`${CLEAR_SCREEN}${lines.join('\n')}`);
    this.drawn = lines;
  }

  /** A log gets the first result of a round at once, and what was added to it at the round's end. */
  private appendToLog({ body, footer }: PrintedScreen, isFinal: boolean): void {
    if (this.drawn === undefined) {
      this.drawn = body;
      print(body.join('\n'));
    }
    if (!isFinal) return;
    const added = changesBetween([...this.drawn], [...body]).flatMap(({ lines }) => lines);
    print([...added, ...footer].join('\n'));
  }

  /** Makes the next `draw` write its screen, even if that is the same. */
  invalidate(): void {
    this.drawn = undefined;
  }

  /** Replaces the marks of the editor. The next screen covers these lines, but the editor has read them by then. */
  underline(problems: string): void {
    if (problems === this.problems) return;
    this.problems = problems;
    const lines = `${PROBLEMS_BEGIN}\n${problems}${PROBLEMS_END}\n`;
    if (!this.redraws) return void process.stdout.write(lines);
    // A console of Windows passes a line on only if it is still on the screen, or scrolls out of it.
    process.stdout.write(`${CLEAR_SCREEN}${lines}${'\n'.repeat(process.stdout.rows ?? 0)}`);
    this.invalidate();
  }

  /** Moves the cursor below the screen, for the shell's prompt. */
  leave(): void {
    if (this.redraws && this.drawn !== undefined) process.stdout.write('\n');
    this.invalidate();
  }
}

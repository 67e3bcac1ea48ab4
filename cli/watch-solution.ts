import { once } from 'node:events';

import { canRedraw } from '#grader/output/terminal';
import { watchFiles } from '#server/system/watch-files';

import type { ExitCode } from './exit-codes';
import { print } from './print';
import { hideProgress } from './progress/progress';

/**
 * Runs `grade`, and reruns it after each change in `folder`, until the process is interrupted or its output is closed.
 */
export async function watchSolution(folder: string, grade: () => Promise<ExitCode>): Promise<ExitCode> {
  let isRead = true;
  const unread = once(process.stdout, 'error').then(() => (isRead = false));
  for (;;) {
    // Watch before grading starts, so that a save during the grade counts.
    const changed = watchFiles(folder, /\.ts$/i);
    const code = await grade();
    hideProgress();
    print(`\nWaiting for a change in ${folder}. Press Ctrl-C to stop.`);
    await Promise.race([changed(), unread]);
    if (!isRead) return code;
    if (canRedraw(process.stdout)) process.stdout.write('\x1b[2J\x1b[H');
  }
}

import { once } from 'node:events';
import { watch } from 'node:fs';

import { canRedraw } from '#grader/output/terminal';

import type { ExitCode } from './exit-codes';
import { print } from './print';
import { hideProgress } from './progress/progress';

/** The debounce time, in milliseconds. Editors save in several steps, so changes within this time count as one save. */
const SETTLE_MS = 200;

/**
 * Runs `grade`, and reruns it after each change in `folder`, until the process is interrupted or its output is closed.
 */
export async function watchSolution(folder: string, grade: () => Promise<ExitCode>): Promise<ExitCode> {
  let isRead = true;
  const unread = once(process.stdout, 'error').then(() => (isRead = false));
  for (;;) {
    // Watch before grading starts, so that a save during the grade counts.
    const change = changeIn(folder);
    const code = await grade();
    hideProgress();
    print(`\nWaiting for a change in ${folder}. Press Ctrl-C to stop.`);
    await Promise.race([change, unread]);
    if (!isRead) return code;
    if (canRedraw(process.stdout)) process.stdout.write('\x1b[2J\x1b[H');
  }
}

function changeIn(folder: string): Promise<void> {
  return new Promise((resolve) => {
    let timer: NodeJS.Timeout | undefined;
    const watcher = watch(folder, { recursive: true }, () => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        watcher.close();
        resolve();
      }, SETTLE_MS);
    });
  });
}

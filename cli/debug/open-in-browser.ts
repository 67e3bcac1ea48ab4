import { spawn } from 'node:child_process';

import { THIS_SYSTEM } from '#server/system/system';

/**
 * Opens a file with the user's default application. If there is none, nothing happens; the command has already printed
 * the path.
 */
export function openInBrowser(file: string): void {
  const [program, ...words] = THIS_SYSTEM.openCommand(file);
  spawn(program, words, { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

import { existsSync } from 'node:fs';

import { needing } from '#harness/testing/missing-programs';

const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';

/** The options with which playwright starts a headless Chromium that sends no requests of its own. */
export const CHROMIUM = {
  executablePath,
  args: [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
  ],
};

/**
 * Like `describe`, for tests that need Chromium. Its path is taken from the environment variable CHROMIUM, and defaults
 * to the path on Debian.
 */
export function describeInBrowser(subject: string, tests: () => void): void {
  const program = `${executablePath} (Debian: chromium; or set CHROMIUM to another path)`;
  needing(program, existsSync(executablePath)).describe(subject, tests);
}

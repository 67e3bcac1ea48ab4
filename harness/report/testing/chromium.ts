import { existsSync } from 'node:fs';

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
 * Like `describe`, but skips the tests with a message if Chromium is not installed. The path of Chromium is taken from
 * the environment variable CHROMIUM, and defaults to the path on Debian.
 */
export function describeInBrowser(subject: string, tests: () => void): void {
  if (existsSync(executablePath)) return describe(subject, tests);
  process.stdout.write(
    `The browser tests of ${subject} are skipped: ${executablePath} does not exist. Set CHROMIUM to another path.\n`,
  );
  describe.skip(subject, tests);
}

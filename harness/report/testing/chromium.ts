import { existsSync } from 'node:fs';

import { type Browser, type BrowserContext, type BrowserContextOptions, type Page, chromium } from 'playwright-core';

import { needing } from '#harness/testing/missing-programs';

const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';

/** A busy machine could reach any timeout of playwright. The watchdog of our runner ends a test that hangs. */
const NO_TIMEOUT = 0;

/** The options with which playwright starts a headless Chromium that sends no requests of its own. */
const CHROMIUM = {
  executablePath,
  timeout: NO_TIMEOUT,
  args: [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    // Chromium can drop a scrolling key that is pressed just as the animation of the previous one ends.
    '--disable-smooth-scrolling',
  ],
};

/** Starts a Chromium whose tabs share a temporary profile, as a user's tabs do. */
export async function launchWithProfile(options: BrowserContextOptions = {}): Promise<BrowserContext> {
  const browser = await chromium.launchPersistentContext('', { ...CHROMIUM, ...options });
  browser.setDefaultTimeout(NO_TIMEOUT);
  return browser;
}

let shared: Promise<Browser> | undefined;

/** Opens a tab that shares no storage with others. The tabs of one `describeInBrowser` are in one Chromium. */
export async function openPrivateTab(options?: BrowserContextOptions): Promise<Page> {
  const page = await (await (shared ??= chromium.launch(CHROMIUM))).newPage(options);
  page.setDefaultTimeout(NO_TIMEOUT);
  return page;
}

/**
 * Like `describe`, for tests that need Chromium. Its path is taken from the environment variable CHROMIUM, and defaults
 * to the path on Debian.
 */
export function describeInBrowser(subject: string, tests: () => void): void {
  const program = `${executablePath} (Debian: chromium; or set CHROMIUM to another path)`;
  needing(program, existsSync(executablePath)).describe(subject, () => {
    afterAll(() => shared?.then((browser) => browser.close()).finally(() => (shared = undefined)));
    tests();
  });
}

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { BrowserContext, Page } from 'playwright-core';

import { withPlaygroundData } from '#cli/docs/playground-data';
import { writeSite } from '#cli/docs/write-site';
import { PROJECT_ROOT } from '#grader/root';
import { launchWithProfile } from '#harness/report/testing/chromium';
import { PART_FOLDERS } from '#kit/parts';
import { cachedBuild } from '#tools/package/cached-build';
import { playgroundAssets } from '#tools/site/playground/playground-assets';
import { playgroundPage } from '#tools/site/playground/playground-page';
import { filesInLabs, tasksScript } from '#tools/site/playground/task-list';
import { siteAssets } from '#tools/site/site-assets';

import { readOurPages } from './our-pages';
import { watchConsole } from './page-checks';

/** The reference solution of lab1, by the names of its files. */
export const SOLUTION: Readonly<Record<string, string>> = Object.fromEntries(
  ['standalone-storage.ts', 'raw-api.ts'].map((name) => [
    name,
    readFileSync(join(PROJECT_ROOT, 'reference', 'lab1', name), 'utf8'),
  ]),
);

/** The title of a test of lab1 that has 3 points. */
export const GRADED_TEST = 'A get returns the value of the last put';

/** Requests to this address are intercepted and served from the site's folder, without a connection. */
const ADDRESS = 'http://localhost/';

export interface TabOptions {
  /** The page's address in the site. Default: that of the playground. */
  readonly path?: string;
  /**
   * Open the page by URL instead of from disk. Only then can it use the browser's origin private file system. Default:
   * false.
   */
  readonly isServed?: boolean;
  /**
   * Names of scripts of the playground that the page does not get, such as `grader.js`. They take time to load.
   * Default: none.
   */
  readonly without?: readonly string[];
  /** A script that runs before those of the page. Default: none. */
  readonly prepare?: string;
}

/** Writes a site that has only the playground, and returns its temporary folder. All tests share its build. */
export async function writePlayground({ hasReference = false } = {}): Promise<string> {
  const output = mkdtempSync(join(tmpdir(), 'typekv-playground-'));
  const name = hasReference ? 'playground-with-reference' : 'playground';
  await cachedBuild({ name, root: PROJECT_ROOT, output }, async () => {
    const reference = new Set(hasReference ? PART_FOLDERS : []);
    const assets = await withPlaygroundData(await playgroundAssets(), reference, filesInLabs(), 'full');
    const tasks = tasksScript(await readOurPages(), filesInLabs());
    writeSite(output, new Map([['playground.html', playgroundPage([])], tasks, ...siteAssets(), ...assets]));
  });
  return output;
}

/** A site that has only the playground, and a Chromium that opens it. */
export class PlaygroundSite {
  /** The exceptions that no page has caught, and the errors and warnings in the console. */
  readonly complaints: string[] = [];

  private constructor(
    readonly home: string,
    private readonly browser: BrowserContext,
  ) {}

  static async start(options?: { hasReference: boolean }): Promise<PlaygroundSite> {
    const home = await writePlayground(options);
    // Use a small viewport, because the browser renders it faster.
    const browser = await launchWithProfile({ viewport: { width: 900, height: 400 } });
    // Report few cores, because each worker of the grader takes time to start.
    await browser.addInitScript("Object.defineProperty(Navigator.prototype, 'hardwareConcurrency', { value: 1 })");
    await browser.route(`${ADDRESS}**`, (route) => {
      const path = join(home, route.request().url().slice(ADDRESS.length));
      return route.fulfill(existsSync(path) ? { path } : { status: 404 });
    });
    return new PlaygroundSite(home, browser);
  }

  async openTab({ path = 'playground.html', isServed = false, without = [], prepare }: TabOptions = {}): Promise<Page> {
    const tab = await this.browser.newPage();
    watchConsole(tab, this.complaints);
    for (const name of without) await tab.route(`**/${name}`, (route) => route.abort());
    if (prepare !== undefined) await tab.addInitScript(prepare);
    await tab.goto(new URL(path, isServed ? ADDRESS : pathToFileURL(`${this.home}/`)).href);
    return tab;
  }

  /** Closes all tabs of the playground, and empties their storage. */
  async reset(): Promise<void> {
    for (const tab of this.browser.pages().filter((page) => page.url().includes('playground.html'))) {
      await tab.evaluate('try { localStorage.clear(); } catch {}');
      await tab.close();
    }
  }

  async close(): Promise<void> {
    await this.browser.close();
    rmSync(this.home, { recursive: true, force: true });
  }
}

/** Replaces the text of a file by pasting, as a user would. */
export async function paste(tab: Page, name: string, text: string): Promise<void> {
  await tab.getByRole('tab', { name }).click();
  await tab.getByRole('textbox', { name: 'Code' }).focus();
  await tab.keyboard.press('Control+a');
  await tab.keyboard.insertText(text);
}

/** The text in the editor. For a long file, the editor renders only the first lines. */
export async function codeIn(tab: Page): Promise<string> {
  return (await tab.locator('.cm-line').allTextContents()).join('\n');
}

/** Waits until the editor shows a line with this text. */
export function untilShown(tab: Page, text: string): Promise<void> {
  return tab.locator('.cm-line', { hasText: text }).first().waitFor();
}

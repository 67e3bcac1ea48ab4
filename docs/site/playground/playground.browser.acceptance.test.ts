/** Goal: a student can write a part in the browser, from the first edit to the points. Method: a page that is opened from disk. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { strFromU8, unzipSync } from 'fflate';
import { type BrowserContext, type Page, chromium } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { CHROMIUM, describeInBrowser } from '#harness/report/testing/chromium';

import { siteAssets } from '../site-assets';
import { writeSite } from '../write-site';
import { assetsWithoutTypes } from './playground-assets';
import { playgroundPage } from './playground-page';

const GRADED_TEST = 'A get returns the value of the last put';

const MISTAKE = "throw new Error('a <b>mistake</b>');";

const SOLUTION: Readonly<Record<string, string>> = Object.fromEntries(
  ['standalone-storage.ts', 'raw-api.ts'].map((name) => [name, readFileSync(join(PROJECT_ROOT, 'reference', 'lab1', name), 'utf8')]),
);

const ADDRESS = 'https://typekv.example/';

/** The texts of all files in the page's own folder, by their paths. It runs in the page. */
const READ_SAVED_FOLDER = `navigator.storage.getDirectory().then(async function read(folder, path = '') {
  const files = {};
  for await (const [name, entry] of folder.entries()) {
    if (entry.kind === 'directory') Object.assign(files, await read(entry, path + name + '/'));
    else files[path + name] = await (await entry.getFile()).text();
  }
  return files;
})`;

describeInBrowser('the playground', () => {
  const home = mkdtempSync(join(tmpdir(), 'typekv-playground-'));
  let browser: BrowserContext;
  let page: Page;
  const complaints: string[] = [];

  beforeAll(async () => {
    writeSite(home, new Map([['playground.html', playgroundPage([])], ...siteAssets([]), ...(await assetsWithoutTypes(true))]));
    // A small window is drawn in less time.
    browser = await chromium.launchPersistentContext(join(home, 'profile'), { ...CHROMIUM, viewport: { width: 900, height: 400 } });
    // Each worker of the grader takes time to start.
    await browser.addInitScript("Object.defineProperty(Navigator.prototype, 'hardwareConcurrency', { value: 1 })");
    page = await browser.newPage();
    page.on('pageerror', ({ message }) => complaints.push(message));
    await page.goto(pathToFileURL(join(home, 'playground.html')).href);
  });
  afterAll(async () => {
    await browser.close();
    rmSync(home, { recursive: true, force: true });
  });

  /** Replaces the text of a file as a person does who pastes a text. */
  async function paste(name: string, text: string, tab = page): Promise<void> {
    await tab.getByRole('tab', { name }).click();
    await tab.getByRole('textbox', { name: 'Code' }).click();
    await tab.keyboard.press('Control+a');
    await tab.keyboard.insertText(text);
  }

  test('before the first run, the page says what to do, and a long line does not hide the beginnings of others', async () => {
    const results = page.getByRole('region', { name: 'Results' });
    expect(await results.getByRole('link', { name: 'lab1' }).getAttribute('href')).toBe('lab1.html');
    await paste('raw-api.ts', `first;\n${'long '.repeat(100)}`);
    const hidden = await page.locator('.cm-scroller').evaluate((scroller) => {
      const { scrollWidth, clientWidth } = scroller as unknown as Readonly<Record<'scrollWidth' | 'clientWidth', number>>;
      return scrollWidth - clientWidth;
    });
    expect(hidden).toBe(0);
  });

  test('a failing run opens in the debugger, with the code as it is now', async () => {
    await paste('standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    await paste('raw-api.ts', SOLUTION['raw-api.ts']!.replace(/(function rawGet\(.*\{\n)/, `$1${MISTAKE}\n`));
    await page.keyboard.press('Control+Enter');
    await page.getByRole('button', { name: GRADED_TEST }).click();
    const opened = page.waitForEvent('popup', { timeout: 120_000 });
    await page.getByRole('button', { name: 'Debug the run' }).click({ timeout: 120_000 });
    const debugged = await opened;
    await debugged.getByText('The run ends here: crash, exception.', { exact: true }).waitFor({ timeout: 120_000 });
    await debugged.close();
    expect(complaints).toEqual([]);
  });

  test('code is graded, a failure leads to its line, and the corrected code earns points and survives a reload', async () => {
    await paste('standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    await paste('raw-api.ts', SOLUTION['raw-api.ts']!.replace(/(function rawGet\(.*\{\n)/, `$1${MISTAKE}\n`));

    await page.keyboard.press('Control+Enter');
    const card = page.getByRole('region', { name: 'Test', exact: true });
    await page.getByRole('button', { name: GRADED_TEST }).click();
    expect(await card.textContent()).toContain('Error: a <b>mistake</b>');
    await card.getByRole('button', { name: 'labs/lab1/raw-api.ts' }).click();
    await page.keyboard.press('Home');
    await page.keyboard.press('Shift+End');
    await page.keyboard.press('Delete');

    await card.getByRole('button', { name: 'Run only this test' }).click();
    await page.getByText('3 of 3 points').waitFor();
    expect(complaints).toEqual([]);

    // From here on, only the editor is needed.
    await browser.route(/grader\.js$/, (route) => route.abort());

    await page.reload();
    expect(await page.getByRole('textbox', { name: 'Code' }).textContent()).toContain('The raw requests');
  });

  const code = (tab: Page): Promise<string | null> => tab.getByRole('textbox', { name: 'Code' }).textContent();

  test('two tabs show the same code, and say so', async () => {
    const other = await browser.newPage();
    await other.goto(page.url());
    await paste('raw-api.ts', '// from the first tab');
    await other.getByText('open in another tab').waitFor();
    expect(await code(other)).toBe('// from the first tab');
    await other.close();
  });

  test('the command line continues with a saved folder, and gives the same points', async () => {
    // A page from disk has no folder of its own. This address is answered from the site, without a connection.
    await browser.route(`${ADDRESS}**`, (route) => {
      const path = join(home, route.request().url().slice(ADDRESS.length));
      return route.fulfill(existsSync(path) ? { path } : { status: 404 });
    });
    const tab = await browser.newPage();
    await tab.goto(`${ADDRESS}playground.html`);
    for (const [name, text] of Object.entries(SOLUTION)) await paste(name, text, tab);
    // A test cannot operate the dialog of the browser. This folder has the same interface.
    await tab.evaluate('globalThis.showDirectoryPicker = () => navigator.storage.getDirectory()');
    await tab.getByText('Files', { exact: true }).click();
    await tab.getByRole('button', { name: 'Save in a folder …' }).click();
    await tab.getByText('Saved in labs/').waitFor();
    const saved = await tab.evaluate<Readonly<Record<string, string>>>(READ_SAVED_FOLDER);
    await tab.close();
    expect(Object.keys(saved)).toContain('labs/lab1/raw-api.ts');
    for (const [path, text] of Object.entries(saved)) {
      mkdirSync(dirname(join(home, path)), { recursive: true });
      writeFileSync(join(home, path), text);
    }
    const [solution, results] = ['labs', 'results.json'].map((name) => join(home, name));
    const words = ['grade', 'lab1', '--solution', solution!, '--test', GRADED_TEST, '--json', results!, '--no-type-check', '--fresh'];
    execFileSync(process.execPath, ['typekv', ...words], { cwd: PROJECT_ROOT });
    expect(JSON.parse(readFileSync(results!, 'utf8'))).toMatchObject({ earned: 3, possible: 3 });
  });

  test('an archive has the files where a checkout has them, and can be opened again', async () => {
    await paste('raw-api.ts', '// on its way');
    await page.getByText('Files', { exact: true }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download as zip' }).click();
    const archive = await (await download).path();
    expect(strFromU8(unzipSync(readFileSync(archive))['labs/lab1/raw-api.ts']!)).toBe('// on its way');
    await paste('raw-api.ts', '// later');
    await page.getByLabel('Open a zip', { exact: true }).setInputFiles(archive);
    await page.getByText('1 file replaced').waitFor();
    expect(await code(page)).toBe('// on its way');
  });

  test('code that does not fit into the storage is not lost without a warning', async () => {
    await page.evaluate(
      `for (let size = 2 ** 22; size >= 1; size /= 2) try { localStorage.setItem('full' + size, 'x'.repeat(size)); } catch {}`,
    );
    await paste('raw-api.ts', `// ${'too long '.repeat(100)}`);
    await page.getByText('Not saved').waitFor();
  });
});

/**
 * Goal: the playground never loses code that a student has written.
 * Method: edit in several tabs of one Chromium, and exchange the code with archives and a local folder.
 */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { strFromU8, strToU8, unzipSync, zipSync } from 'fflate';
import type { Page } from 'playwright-core';

import { guidedStubs } from '#cli/pack/stub-texts';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { PlaygroundSite, SOLUTION, type TabOptions, codeIn, paste, untilShown } from './testing/playground-site';
import { readPickedFolder, saveInFolder, writePickedFolder } from './testing/picked-folder';

const API = 'labs/lab1/raw-api.ts';
const STORAGE = 'labs/lab1/standalone-storage.ts';
const ELECTION = 'labs/lab2a/election.ts';

const SENTENCE = '// the quick brown fox jumps over the lazy dog';

/** A script that makes a tab miss the storage events of other tabs, as a frozen tab does. */
const MISS_EVENTS =
  "for (const name of ['storage', 'visibilitychange']) addEventListener(name, (event) => " +
  'event.stopImmediatePropagation(), true)';
/** A tab saves its own place when it opens. That is no write of code. */
const COUNT_WRITES = `globalThis.writes = 0;
  for (const name of ['setItem', 'removeItem']) {
    const write = Storage.prototype[name];
    Storage.prototype[name] = function (...values) {
      if (values[0] !== 'typekv-playground-bookmark') writes++;
      write.apply(this, values);
    };
  }`;
const FILL_STORAGE =
  `for (let size = 2 ** 22; size >= 1; size /= 2) try { localStorage.setItem('full' + size, ` +
  `'x'.repeat(size)); } catch {}`;
const EMPTY_STORAGE =
  "for (const key of Object.keys(localStorage)) if (key.startsWith('full')) localStorage.removeItem(key)";
const REFUSE_STORAGE =
  "Object.defineProperty(globalThis, 'localStorage', { get() { throw new DOMException('', 'SecurityError'); } })";

const stubOf = (path: string): string => readFileSync(join(PROJECT_ROOT, path), 'utf8');

async function download(tab: Page): Promise<Readonly<Record<string, string>>> {
  await tab.getByText('Files', { exact: true }).click();
  const [archive] = await Promise.all([
    tab.waitForEvent('download'),
    tab.getByRole('button', { name: 'Download as zip' }).click(),
  ]);
  const entries = Object.entries(unzipSync(readFileSync(await archive.path())));
  return Object.fromEntries(entries.map(([path, bytes]) => [path, strFromU8(bytes)]));
}

async function openZip(tab: Page, files: Readonly<Record<string, string>>): Promise<void> {
  const buffer = Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)]))),
  );
  await tab
    .getByLabel('Open a zip', { exact: true })
    .setInputFiles({ name: 'labs.zip', mimeType: 'application/zip', buffer });
}

/** Answers the dialog that asks before the student's code is overwritten. @param replaced the files to select */
async function answer(tab: Page, button: 'Continue' | 'Cancel', replaced: readonly string[] = []): Promise<void> {
  for (const name of replaced) await tab.getByRole('dialog').getByRole('checkbox', { name }).check();
  await tab.getByRole('dialog').getByRole('button', { name: button }).click();
}

describeInBrowser('written code in the playground', () => {
  let site: PlaygroundSite;
  const openTab = (options: TabOptions = {}): Promise<Page> => site.openTab({ without: ['grader.js'], ...options });
  const showRequests = (tab: Page): Promise<void> => tab.getByRole('tab', { name: 'raw-api.ts' }).click();

  beforeAll(async () => (site = await PlaygroundSite.start()));
  afterEach(() => site.reset());
  afterAll(() => site.close());

  test('a second tab shows each keystroke of the first one, and writes nothing back', async () => {
    const [active, passive] = await Promise.all([openTab(), openTab({ prepare: COUNT_WRITES })]);
    await showRequests(passive);
    await paste(active, 'raw-api.ts', '\n');
    await active.keyboard.type(SENTENCE);
    await passive.getByText('open in another tab').waitFor();
    expect(await passive.evaluate('writes')).toBe(0);
    await untilShown(passive, SENTENCE);
    expect(await codeIn(active)).toBe(`\n${SENTENCE}`);
  });

  test('after both tabs have pasted over a file, undo goes back through the texts that it had', async () => {
    const [one, other] = [await openTab(), await openTab()];
    const texts = ['// zero', '// the first text', '// a second, longer one'];
    for (const [i, text] of texts.entries()) {
      await paste(i === 1 ? one : other, 'raw-api.ts', text);
      await (i === 1 ? other : one).getByText('open in another tab').waitFor();
      await showRequests(one);
      for (const tab of [one, other]) await untilShown(tab, text);
    }
    for (const earlier of [texts[1], texts[0]]) {
      await one.getByRole('textbox', { name: 'Code' }).press('Control+z');
      expect(await codeIn(one)).toBe(earlier);
    }
  });

  test('a student adds, renames and deletes a file of their own, and another tab follows', async () => {
    const [other, tab] = [await openTab(), await openTab()];
    const choose = async (action: string, name?: string): Promise<void> => {
      await tab.getByText('Files', { exact: true }).click();
      await tab.getByRole('button', { name: action }).click();
      if (name === undefined) return;
      await tab.getByRole('dialog').getByRole('textbox').fill(name);
      await tab.keyboard.press('Enter');
    };
    await choose('New file', 'Raw-Api.ts');
    await tab.getByRole('dialog').getByRole('textbox').fill('own/keys.ts');
    await tab.keyboard.press('Enter');
    await paste(tab, 'own/keys.ts', SENTENCE);
    await choose('Rename this file', 'names.ts');
    await other.getByRole('tab', { name: 'names.ts' }).click();
    expect(await download(tab)).toEqual({ 'labs/lab1/names.ts': SENTENCE });
    await choose('Delete this file');
    await tab.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    for (const each of [tab, other]) await each.getByRole('tab', { name: 'names.ts' }).waitFor({ state: 'detached' });
    await choose('Delete this file');
    await tab.getByText('cannot be deleted').waitFor();
    await tab.reload();
    await showRequests(tab);
    expect(await tab.locator('#files button').allTextContents()).toEqual(['raw-api.ts', 'standalone-storage.ts']);
  });

  test('tabs that edit different files at once keep both, also after one is closed and the other reloads', async () => {
    const [one, other] = await Promise.all([openTab(), openTab()]);
    // Open the file before any edit: an edit in the other tab rebuilds the row of files, which can lose a click.
    await showRequests(one);
    await Promise.all([paste(one, 'raw-api.ts', '// '), paste(other, 'standalone-storage.ts', '// ')]);
    await Promise.all([one.keyboard.type('the first tab'), other.keyboard.type('the second tab')]);
    await one.close();
    await other.reload();
    await showRequests(other);
    await untilShown(other, 'the first tab');
    expect(await download(other)).toEqual({ [API]: '// the first tab', [STORAGE]: '// the second tab' });
  });

  test('if two tabs change the same file without knowing of each other, both versions survive the tabs', async () => {
    const [one, other] = await Promise.all([openTab({ prepare: MISS_EVENTS }), openTab({ prepare: MISS_EVENTS })]);
    await paste(one, 'raw-api.ts', '// equal\n// the first tab');
    await paste(other, 'raw-api.ts', '// equal\n// the second tab');
    await Promise.all([one.close(), other.close()]);
    const later = await openTab();
    await later.getByRole('button', { name: 'Show both versions' }).click();
    const lines = (await codeIn(later)).split('\n').filter((line) => line.startsWith('//'));
    expect(lines.sort()).toEqual(['// equal', '// the first tab', '// the second tab']);
    expect(await later.getByRole('alert').textContent()).toBe('');
  });

  test('code that an earlier release has stored opens, and can be edited', async () => {
    const tab = await openTab();
    await tab.evaluate(`localStorage.setItem('typekv-playground/lab1/raw-api.ts', '// größer\\n{"text":1}');
      localStorage.setItem('typekv-playground/lab1/own.ts', '// my own file');`);
    await tab.reload();
    await showRequests(tab);
    expect(await codeIn(tab)).toBe('// größer\n{"text":1}');
    await paste(tab, 'raw-api.ts', '// newer');
    await tab.reload();
    expect(await download(tab)).toEqual({ [API]: '// newer', 'labs/lab1/own.ts': '// my own file' });
    expect(await tab.getByRole('alert').textContent()).toBe('');
  });

  test('without the reference, the link of a figure runs written code, and says so if there is none', async () => {
    const figure = await site.openTab({ path: 'debugger.html#lab1/acknowledged-survives-crash' });
    await figure.getByText('npx typekv debug lab1 --test').waitFor();
    expect(await figure.getByRole('status').textContent()).toContain('you have not written lab1');
    expect(await figure.locator('iframe').getAttribute('src')).toBeNull();

    const tab = await openTab();
    for (const [name, text] of Object.entries(SOLUTION)) await paste(tab, name, text);
    await figure.reload();
    await figure.frameLocator('iframe').getByText('The test passes.').first().waitFor();
    await figure.close();
  });

  test('with a full storage, a warning stays until the code is saved', async () => {
    const tab = await openTab();
    await tab.evaluate(FILL_STORAGE);
    await paste(tab, 'raw-api.ts', SENTENCE);
    expect((await download(tab))[API]).toBe(SENTENCE);
    expect(await tab.getByText('Not saved').isVisible()).toBe(true);
    await tab.evaluate(EMPTY_STORAGE);
    await paste(tab, 'standalone-storage.ts', '// another file');
    expect(await tab.getByText('Not saved').isVisible()).toBe(false);
    await tab.reload();
    await showRequests(tab);
    await untilShown(tab, SENTENCE);
  });

  test('if another tab clears the storage, the page no longer says that the code is saved', async () => {
    const [other, tab] = [await openTab(), await openTab()];
    await paste(tab, 'raw-api.ts', SENTENCE);
    await other.evaluate('localStorage.clear()');
    await tab.getByText('Not saved').waitFor();
    expect(await tab.locator('#saved').textContent()).toBe('');
  });

  test('a project that is named like a part opens, also with backslashes, and its helpers are named', async () => {
    const tab = await openTab();
    await openZip(tab, { 'lab1\\labs\\lab1\\raw-api.ts': SENTENCE, 'lab1\\labs\\util.ts': '' });
    await tab.locator('#saved:not(:empty)').waitFor();
    expect(await tab.locator('#saved').textContent()).toMatch(/^1 file replaced.*Not opened: labs\/util\.ts\./);
    expect(await download(tab)).toEqual({ [API]: SENTENCE });
  });

  test('a click outside of the Files menu closes it', async () => {
    const tab = await openTab();
    await tab.getByText('Files', { exact: true }).click();
    await tab.locator('label[for=part]').click();
    expect(await tab.getByRole('button', { name: 'Download as zip' }).isVisible()).toBe(false);
  });

  test('without a storage, the page says so before the first keystroke, and asks before it is closed', async () => {
    const tab = await openTab({ prepare: REFUSE_STORAGE });
    expect(await tab.getByText('does not let the page save').isVisible()).toBe(true);
    await tab.getByRole('textbox', { name: 'Code' }).click();
    await paste(tab, 'raw-api.ts', SENTENCE);
    const [question] = await Promise.all([tab.waitForEvent('dialog'), tab.close({ runBeforeUnload: true })]);
    await question.dismiss();
    expect(await codeIn(tab)).toBe(SENTENCE);
  });

  test('an archive has only the edited files, and the page names them', async () => {
    const tab = await openTab();
    await paste(tab, 'standalone-storage.ts', '// edited, and then a stub again');
    await paste(tab, 'standalone-storage.ts', stubOf(STORAGE));
    await paste(tab, 'raw-api.ts', SENTENCE);
    expect(Object.keys(await download(tab))).toEqual([API]);
    expect(await tab.locator('#saved').textContent()).toContain(API);
  });

  test('opening an archive replaces written code only if the student selects it, and never by a stub', async () => {
    const tab = await openTab();
    await paste(tab, 'standalone-storage.ts', '// my storage');
    await paste(tab, 'raw-api.ts', '// my requests');
    const archive = { [API]: '// archived', [STORAGE]: stubOf(STORAGE), [ELECTION]: '// elected' };
    await openZip(tab, archive);
    await tab.getByRole('dialog').or(tab.getByText('replaced')).first().waitFor();
    expect(await codeIn(tab)).toBe('// my requests');
    await answer(tab, 'Continue');
    expect(await download(tab)).toEqual({
      [API]: '// my requests',
      [STORAGE]: '// my storage',
      [ELECTION]: '// elected',
    });
    await openZip(tab, archive);
    await answer(tab, 'Continue', [API]);
    await untilShown(tab, '// archived');
  });

  test('saving in a folder replaces stubs, and written code only if the student selects it', async () => {
    const tab = await openTab({ isServed: true });
    const project = {
      [API]: '// written there',
      [STORAGE]: stubOf(STORAGE).replaceAll('\n', '\r\n'),
      [ELECTION]: '// finished',
    };
    await writePickedFolder(tab, project);
    await paste(tab, 'standalone-storage.ts', '// my storage');
    await paste(tab, 'raw-api.ts', '// my requests');
    await saveInFolder(tab);
    await tab.getByRole('dialog').or(tab.getByText('Saved in labs/')).first().waitFor();
    expect(await readPickedFolder(tab)).toEqual(project);
    await answer(tab, 'Cancel', [API]);
    await tab.getByText('Nothing was changed').waitFor();
    expect(await readPickedFolder(tab)).toEqual(project);

    await saveInFolder(tab);
    await answer(tab, 'Continue');
    await tab.getByText(`Saved in labs/: 1 file. Not replaced: ${API}`).waitFor();
    expect(await readPickedFolder(tab)).toEqual({ ...project, [STORAGE]: '// my storage' });

    await saveInFolder(tab);
    await answer(tab, 'Continue', [API]);
    await tab.getByText('Saved in labs/: 1 file. You can').waitFor();
    expect(await readPickedFolder(tab)).toEqual({ ...project, [API]: '// my requests', [STORAGE]: '// my storage' });
  });

  test('opened or stored guided stubs are not exported, and are replaced without a question', async () => {
    const guided = Object.fromEntries(await guidedStubs(EDITION));
    expect(guided[ELECTION]).not.toBe(stubOf(ELECTION));
    const tab = await openTab({ isServed: true });
    const stored = JSON.stringify({ text: guided[ELECTION], vector: { earlier: 1 }, writtenAtMs: 1 });
    await tab.evaluate(
      `localStorage.setItem('typekv-playground-version/lab2a/election.ts@earlier.1', ${JSON.stringify(stored)})`,
    );
    await tab.reload();
    await openZip(tab, { ...guided, [API]: SENTENCE });
    await tab.getByText('1 file replaced').waitFor();
    expect(await download(tab)).toEqual({ [API]: SENTENCE });

    const project = { [`guided/${API}`]: guided[API]!, [`guided/${ELECTION}`]: '// later work' };
    await writePickedFolder(tab, project);
    await saveInFolder(tab, ['guided']);
    await tab.getByText('Saved in guided/labs/: 1 file. You can').waitFor();
    expect(await readPickedFolder(tab)).toMatchObject({ ...project, [`guided/${API}`]: SENTENCE });
  });

  test('the code is saved only in labs/ of a project, whatever the project is named', async () => {
    const tab = await openTab({ isServed: true });
    // The last file is left from a save in the wrong folder.
    const paths = ['package.json', 'notes/a.md', API, `labs/lab1/${API}`].map((path) => `course/labs/${path}`);
    await writePickedFolder(tab, Object.fromEntries(paths.map((path) => [path, stubOf(API)])));
    const before = await readPickedFolder(tab);
    await paste(tab, 'raw-api.ts', SENTENCE);
    for (const path of ['course', 'course/labs/notes', 'course/labs/labs/lab1']) {
      await saveInFolder(tab, path.split('/'));
      await tab.getByText(`${basename(path)} is neither a project nor its labs/`).waitFor();
    }
    expect(await readPickedFolder(tab)).toEqual(before);
    await saveInFolder(tab, ['course', 'labs']);
    await tab.getByText('Saved in labs/labs/: 1 file.').waitFor();
    await saveInFolder(tab, ['course', 'labs', 'labs']);
    await tab.getByText('Saved in labs/: 0 files.').waitFor();
    expect(await readPickedFolder(tab)).toEqual({ ...before, [`course/labs/${API}`]: SENTENCE });
  });
});

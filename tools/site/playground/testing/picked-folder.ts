/**
 * Test helpers for saving the playground's code to a local folder. A test cannot operate the browser's folder picker,
 * so they use the origin private file system instead, which has the same interface as a picked folder.
 */
import type { Page } from 'playwright-core';

type Files = Readonly<Record<string, string>>;

/** @param path the names of the folders that lead to the selected one. Default: the root is selected */
export async function saveInFolder(tab: Page, path: readonly string[] = []): Promise<void> {
  await tab.evaluate(`void (globalThis.showDirectoryPicker = async () => {
    let folder = await navigator.storage.getDirectory();
    for (const name of ${JSON.stringify(path)}) folder = await folder.getDirectoryHandle(name);
    return folder;
  })`);
  await tab.getByText('Files', { exact: true }).click();
  await tab.getByRole('button', { name: 'Save in a folder …' }).click();
}

/** The texts of all files, by their paths. */
export function readPickedFolder(tab: Page): Promise<Files> {
  return tab.evaluate<Files>(`navigator.storage.getDirectory().then(async function read(folder, path = '') {
    const files = {};
    for await (const [name, entry] of folder.entries()) {
      if (entry.kind === 'directory') Object.assign(files, await read(entry, path + name + '/'));
      else files[path + name] = await (await entry.getFile()).text();
    }
    return files;
  })`);
}

export async function writePickedFolder(tab: Page, files: Files): Promise<void> {
  await tab.evaluate(`navigator.storage.getDirectory().then(async (root) => {
    for (const [path, text] of Object.entries(${JSON.stringify(files)})) {
      const names = path.split('/');
      let folder = root;
      for (const name of names.slice(0, -1)) folder = await folder.getDirectoryHandle(name, { create: true });
      const writer = await (await folder.getFileHandle(names.at(-1), { create: true })).createWritable();
      await writer.write(text);
      await writer.close();
    }
  })`);
}

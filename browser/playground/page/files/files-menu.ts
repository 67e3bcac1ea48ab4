import { button, element } from '#browser/report/element';
import { quantity } from '#kit/quantity';

import type { Files } from '../../program/interface';
import { downloadZip, readFolder, readZip } from './exchange';
import type { OwnFiles } from './own-files';
import { pickFolder } from './picked-folder';
import { type Copied, replaceFiles } from './replace-files';
import type { FoundSolution } from './solution-paths';

const NOTHING_EDITED = 'You have not edited a file yet, so there is nothing to save.';

export interface FilesMenuOptions {
  readonly stubs: Files;
  /**
   * The files that are no untouched stubs. Only these are exported, so that a stub never overwrites a project's code.
   */
  readonly edited: () => Files;
  /** Replaces the text of a file. */
  readonly replace: (path: string, text: string) => void;
  readonly own: OwnFiles;
  readonly say: (text: string) => void;
}

/**
 * The menu for adding, renaming, resetting and deleting files. It also imports and exports the solution, to move it
 * between the playground and a project on the command line.
 */
export function filesMenu({ stubs, edited, replace, own, say }: FilesMenuOptions): HTMLElement {
  const menu = element('details', { class: 'menu-of-files' });

  /** Closes the menu, runs the action, and shows its outcome. */
  async function act(action: () => Promise<string>): Promise<void> {
    menu.open = false;
    try {
      say(await action());
    } catch (error) {
      const { name, message } = error as Error;
      say(name === 'AbortError' ? 'Cancelled. Nothing was changed.' : `This did not work: ${message}`);
    }
  }

  const open = async (read: Promise<FoundSolution<string>>): Promise<string> => {
    const { files, helpers } = await read;
    if (files.size === 0) return 'No files of a part were found there. Select labs/, or an archive of it.';
    const copied = await replaceFiles(Object.fromEntries(files), stubs, {
      where: 'in the playground',
      read: async (path) => edited()[path],
      write: async (path, text) => replace(path, text),
    });
    const undo = copied.written.length === 0 ? '' : ' To undo this in a file, press Ctrl+Z in it.';
    return `${quantity(copied.written.length, 'file')} replaced.${undo}${notReplaced(copied)}${notOpened(helpers)}`;
  };
  const picker = (
    label: string,
    attributes: Readonly<Record<string, string>>,
    read: (selected: readonly File[]) => Promise<FoundSolution<string>>,
  ): Node => {
    const input = element('input', { type: 'file', 'aria-label': label, ...attributes });
    input.hidden = true;
    input.addEventListener('change', () => {
      const selected = [...input.files!];
      input.value = '';
      if (selected.length > 0) void act(() => open(read(selected)));
    });
    const pick = button(`${label} …`, {}, () => input.click());
    return element('span', {}, pick, input);
  };
  const download = async (): Promise<string> => {
    const paths = Object.keys(edited());
    if (paths.length === 0) return NOTHING_EDITED;
    downloadZip(edited());
    const replaces =
      'If you unpack it in your project, it replaces these files there. ' +
      'Compare first if you have edited them there, too.';
    return `The archive has only what you edited: ${listed(paths)}. ${replaces}`;
  };
  const save = async (): Promise<string> => {
    if (Object.keys(edited()).length === 0) return NOTHING_EDITED;
    const folder = await pickFolder(stubs);
    const copied = await replaceFiles(edited(), stubs, folder);
    return (
      `Saved in ${folder.name}: ${quantity(copied.written.length, 'file')}.${notReplaced(copied)} ` +
      'You can run npx typekv grade there.'
    );
  };
  menu.addEventListener('keydown', ({ key }) => {
    if (key !== 'Escape') return;
    menu.open = false;
    menu.querySelector('summary')!.focus();
  });
  addEventListener('pointerdown', (event) => {
    if (!event.composedPath().includes(menu)) menu.open = false;
  });
  // A click in a frame, such as the lesson, does not reach this page, but takes its focus.
  addEventListener('blur', () => {
    if (document.activeElement instanceof HTMLIFrameElement) menu.open = false;
  });
  menu.append(
    element('summary', {}, 'Files'),
    element(
      'div',
      {},
      button('New file …', {}, () => void act(() => own.add())),
      button('Rename this file …', {}, () => void act(() => own.rename())),
      button('Reset this file …', {}, () => void act(() => own.reset())),
      button('Delete this file …', {}, () => void act(() => own.delete())),
      button('Download as zip', {}, () => void act(download)),
      typeof showDirectoryPicker === 'function' ? button('Save in a folder …', {}, () => void act(save)) : undefined,
      picker('Open a zip', { accept: '.zip' }, ([archive]) => readZip(archive!, stubs)),
      picker('Open a folder', { webkitdirectory: '' }, (selected) => readFolder(selected, stubs)),
    ),
  );
  return menu;
}

function notReplaced({ kept }: Copied): string {
  return kept.length === 0 ? '' : ` Not replaced: ${listed(kept)}.`;
}

function notOpened(helpers: readonly string[]): string {
  if (helpers.length === 0) return '';
  return (
    ` Not opened: ${listed(helpers)}. The playground has no shared helpers. ` +
    'Move each one into the folder of the first part that imports it, correct the imports, and open your code again.'
  );
}

function listed(paths: readonly string[]): string {
  return paths.map((path) => `labs/${path}`).join(', ');
}

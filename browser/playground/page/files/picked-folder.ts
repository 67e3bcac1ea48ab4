import { NotText, decodeText } from '#kit/decode-text';
import { PART_FOLDERS } from '#kit/parts';

import type { Files } from '../../program/interface';
import type { Destination } from './replace-files';

type Folder = FileSystemDirectoryHandle;

declare global {
  /** The folder picker of the File System Access API. Only some browsers have it. */
  var showDirectoryPicker: undefined | ((options: { mode: 'readwrite' }) => Promise<Folder>);
}

/** A `labs/` in which the playground can save. */
export interface PickedFolder extends Destination {
  /** As much of its path as a page may know: `labs/` or `my-kv/labs/`. */
  readonly name: string;
}

/**
 * Lets the user select a project, its `labs/`, or an empty folder.
 * @throws for any other folder. A page cannot reach the folders around the selected one, nor learn their names
 */
export async function pickFolder(stubs: Files): Promise<PickedFolder> {
  const selected = await showDirectoryPicker!({ mode: 'readwrite' });
  const labs = await pathToLabs(selected, Object.keys(stubs));
  if (labs === undefined)
    throw new Error(
      `${selected.name} is neither a project nor its labs/, so nothing was saved. ` +
        'Select the folder that contains labs/.',
    );
  return {
    name: selected.name === '' ? labs : `${selected.name}/${labs}`,
    where: 'in the folder',
    async read(path) {
      const file = await (await findFile(selected, labs + path))?.getFile();
      try {
        return file && decodeText(new Uint8Array(await file.arrayBuffer()));
      } catch (error) {
        if (!(error instanceof NotText)) throw error;
        throw new Error(`labs/${path} cannot be read: ${error.message}.`, { cause: error });
      }
    },
    async write(path, text) {
      const writer = await (await fileAt(selected, labs + path, { create: true })).createWritable();
      await writer.write(text);
      await writer.close();
    },
  };
}

/** @returns `labs/`, or an empty path if the folder is `labs/` itself; `undefined` if the solution belongs elsewhere */
async function pathToLabs(folder: Folder, stubPaths: readonly string[]): Promise<string | undefined> {
  const hasAny = async (paths: readonly string[]): Promise<boolean> =>
    (await Promise.all(paths.map((path) => findFile(folder, path)))).some((file) => file !== undefined);
  const hasLabs = await hasAny(stubPaths.map((path) => `labs/${path}`));
  // A project may have any name, even `labs` or `lab1`.
  if (hasLabs && (await hasAny(['package.json']))) return 'labs/';
  if (PART_FOLDERS.includes(folder.name)) return undefined;
  const isEmpty = (await folder.keys().next()).done === true;
  if (folder.name === 'labs' && (isEmpty || (await hasAny(stubPaths)))) return '';
  return hasLabs || isEmpty ? 'labs/' : undefined;
}

async function fileAt(root: Folder, path: string, options: { create: boolean }): Promise<FileSystemFileHandle> {
  const names = path.split('/');
  let folder = root;
  for (const name of names.slice(0, -1)) folder = await folder.getDirectoryHandle(name, options);
  return folder.getFileHandle(names.at(-1)!, options);
}

async function findFile(root: Folder, path: string): Promise<FileSystemFileHandle | undefined> {
  try {
    return await fileAt(root, path, { create: false });
  } catch (error) {
    if ((error as Error).name === 'NotFoundError') return undefined;
    throw error;
  }
}

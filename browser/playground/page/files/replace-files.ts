import { button, element } from '#browser/report/element';

import type { Files } from '../../program/interface';
import { isUntouched } from './untouched';

/** A place to which files are copied: the playground, or a folder. */
export interface Destination {
  /**
   * Names the destination in the confirmation dialog. It completes the sentence "You have other code …", for example
   * with `in the playground`.
   */
  readonly where: string;
  /** `undefined` if there is no such file. */
  read(path: string): Promise<string | undefined>;
  write(path: string, text: string): Promise<void>;
}

export interface Copied {
  readonly written: readonly string[];
  /** The files with the student's own code that the student chose not to replace. */
  readonly kept: readonly string[];
}

/**
 * Copies files. Code that the student has written is replaced only if the student agrees for that file, and is never
 * replaced by a stub.
 *
 * @throws an `AbortError` if the student cancels. Then nothing has changed
 */
export async function replaceFiles(files: Files, stubs: Files, destination: Destination): Promise<Copied> {
  const paths = Object.keys(files).filter((path) => !isUntouched(path, files[path]!, stubs));
  const isWritten = (path: string, text: string | undefined): boolean =>
    text !== undefined && text !== files[path] && !isUntouched(path, text, stubs);
  const texts = await Promise.all(paths.map((path) => destination.read(path)));
  const endangered = paths.filter((path, i) => isWritten(path, texts[i]));
  const selected = endangered.length === 0 ? [] : await askWhichToReplace(endangered, destination.where);
  const [written, kept]: [string[], string[]] = [[], []];
  for (const path of paths) {
    // Read the file again: the student may have edited it in another window while the confirmation dialog was open.
    const text = await destination.read(path);
    if (isWritten(path, text) && !selected.includes(path)) kept.push(path);
    else if (text !== files[path]) {
      await destination.write(path, files[path]!);
      written.push(path);
    }
  }
  return { written, kept };
}

/** Asks which files to replace. None is selected initially, so pressing Enter by mistake loses nothing. */
async function askWhichToReplace(paths: readonly string[], where: string): Promise<readonly string[]> {
  const boxes = paths.map(() => element('input', { type: 'checkbox' }));
  const dialog: HTMLDialogElement = element(
    'dialog',
    { 'aria-labelledby': 'question' },
    element('h2', { id: 'question' }, 'Replace written code?'),
    element(
      'p',
      {},
      `These files have other code ${where}. Select the files that you want to replace. The others stay as they are.`,
    ),
    ...paths.map((path, i) => element('label', {}, boxes[i], ` labs/${path}`)),
    button('Continue', { class: 'main' }, () => dialog.close('continue')),
    button('Cancel', {}, () => dialog.close()),
  );
  document.querySelector('main')!.append(dialog);
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener('close', resolve));
  dialog.remove();
  if (dialog.returnValue !== 'continue') throw new DOMException('The student has cancelled.', 'AbortError');
  return paths.filter((_, i) => boxes[i]!.checked);
}

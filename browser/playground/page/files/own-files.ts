import { button, element } from '#browser/report/element';

import type { Files } from '../../program/interface';
import { problemOfNewPath } from './solution-paths';

export interface OwnFilesOptions {
  readonly stubs: Files;
  readonly all: () => Files;
  /** The path of the file in the editor, such as `lab7a/engine.ts`. */
  readonly openPath: () => string;
  /** Creates a file, and opens it. */
  readonly add: (path: string, text: string) => void;
  readonly remove: (path: string) => void;
  /** Replaces the text of a file, so that the student can undo it. */
  readonly replace: (path: string, text: string) => void;
}

/**
 * The actions that add, rename and delete a student's own files, and that reset a given file. Each returns its
 * outcome as a sentence, and throws an `AbortError` if the student cancels.
 */
export class OwnFiles {
  constructor(private readonly options: OwnFilesOptions) {}

  async add(): Promise<string> {
    const path = await this.askForPath('New file', '');
    this.options.add(path, 'export {};\n');
    return `Created labs/${path}.`;
  }

  async rename(): Promise<string> {
    const { stubs, all, openPath, add, remove } = this.options;
    const from = openPath();
    if (from in stubs) return `labs/${from} cannot be renamed, because the tests need it.`;
    const to = await this.askForPath(`Rename ${from}`, from.slice(from.indexOf('/') + 1));
    const text = all()[from];
    if (text === undefined) return `labs/${from} was deleted in another tab.`;
    add(to, text);
    remove(from);
    return `Renamed to labs/${to}. Correct the imports of this file.`;
  }

  async delete(): Promise<string> {
    const path = this.options.openPath();
    if (path in this.options.stubs) return `labs/${path} cannot be deleted, because the tests need it.`;
    await ask(`Delete labs/${path}?`, 'Delete', element('p', {}, 'You cannot undo this.'));
    this.options.remove(path);
    return `Deleted labs/${path}.`;
  }

  async reset(): Promise<string> {
    const { stubs, all, openPath, replace } = this.options;
    const path = openPath();
    const stub = stubs[path];
    if (stub === undefined) return `labs/${path} is your own file, so it has no stub to return to.`;
    if (all()[path] === stub) return `You have not changed labs/${path}.`;
    const effect =
      'The stub replaces all your code in this file. You can undo this until you leave or reload the page.';
    await ask(`Reset labs/${path}?`, 'Reset', element('p', {}, effect));
    replace(path, stub);
    return `Reset labs/${path}. To undo this, press Ctrl+Z in it.`;
  }

  /** Asks for a path in the folder of the open file's part. The dialog stays open until the path is valid. */
  private async askForPath(title: string, name: string): Promise<string> {
    const [folder] = this.options.openPath().split('/');
    const input = element('input', { type: 'text', value: name, spellcheck: 'false', autocapitalize: 'off' });
    const path = (): string => `${folder}/${input.value.trim()}`;
    const check = (): void => input.setCustomValidity(problemOfNewPath(path(), Object.keys(this.options.all())) ?? '');
    input.addEventListener('input', check);
    check();
    await ask(title, 'Save', element('label', {}, `labs/${folder}/`, input));
    return path();
  }
}

/** Shows a dialog until the student confirms it with valid input. */
async function ask(title: string, action: string, content: HTMLElement): Promise<void> {
  const input = content.querySelector('input');
  const confirm = (): void => {
    if (input?.reportValidity() ?? true) dialog.close('confirmed');
  };
  const dialog: HTMLDialogElement = element(
    'dialog',
    { 'aria-labelledby': 'question' },
    element('h2', { id: 'question' }, title),
    content,
    button(action, { class: 'main' }, confirm),
    // Without an input, Cancel has the focus, so pressing Enter by mistake loses nothing.
    button('Cancel', input === null ? { autofocus: '' } : {}, () => dialog.close()),
  );
  input?.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    confirm();
  });
  document.querySelector('main')!.append(dialog);
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener('close', resolve));
  dialog.remove();
  if (dialog.returnValue !== 'confirmed') throw new DOMException('The student has cancelled.', 'AbortError');
}

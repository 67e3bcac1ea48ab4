import { button, element } from '#browser/report/element';

const DOWNLOAD = 'Before you close the page, keep your code with Files, Download as zip.';

export interface StorageState {
  /** Whether the browser's storage is available to the page. */
  readonly isAvailable: boolean;
  /** Whether all edits of this tab are saved. */
  readonly complete: boolean;
  /** The files that two tabs have changed concurrently. */
  readonly conflicts: readonly string[];
}

/**
 * Warns the student when code could be lost. The warnings have their own element, so that no other message replaces
 * them.
 */
export class StorageWarnings {
  private shown = '';

  constructor(
    private readonly host: HTMLElement,
    private readonly merge: (path: string) => void,
  ) {}

  show(state: StorageState): void {
    // Skip the update if nothing has changed: this method runs on each keystroke, and a screen reader reads an alert
    // after each update.
    if (JSON.stringify(state) === this.shown) return;
    this.shown = JSON.stringify(state);
    this.host.replaceChildren(...notSaved(state), ...state.conflicts.map((path) => this.conflict(path)));
  }

  private conflict(path: string): HTMLElement {
    const consequence = 'You see, grade and export only one of the versions.';
    const text = `Two tabs have changed labs/${path} at the same time. ${consequence} `;
    return element(
      'p',
      {},
      text,
      button('Show both versions', {}, () => this.merge(path)),
    );
  }
}

function notSaved({ isAvailable, complete }: StorageState): readonly HTMLElement[] {
  if (!isAvailable)
    return [element('p', {}, `Not saved: this browser does not let the page save anything. ${DOWNLOAD}`)];
  return complete
    ? []
    : [element('p', {}, `Not saved: the storage of this browser is full, or was cleared. ${DOWNLOAD}`)];
}

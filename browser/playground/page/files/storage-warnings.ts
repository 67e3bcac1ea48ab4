import { button, element } from '#browser/report/element';

const DOWNLOAD = 'Before you close the page, keep your code with Files, Download as zip.';

export interface StorageState {
  /** Whether the browser lets the page keep anything. */
  readonly isAvailable: boolean;
  /** Whether it has all texts of this tab. */
  readonly complete: boolean;
  /** The files that two tabs have changed without knowing of each other. */
  readonly conflicts: readonly string[];
}

/**
 * What the student must know in order to lose no code. It has a place of its own, so that no other message replaces it.
 */
export class StorageWarnings {
  private shown = '';

  constructor(
    private readonly host: HTMLElement,
    private readonly merge: (path: string) => void,
  ) {}

  show(state: StorageState): void {
    // A screen reader reads an alert after each change, and this method is called for each keystroke.
    if (JSON.stringify(state) === this.shown) return;
    this.shown = JSON.stringify(state);
    this.host.replaceChildren(...notSaved(state), ...state.conflicts.map((path) => this.conflict(path)));
  }

  private conflict(path: string): HTMLElement {
    const text =
      `Two tabs have changed labs/${path} at the same time. ` + 'You see, grade and export only one of the versions. ';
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

import { loadScript } from '#browser/host/load-script';
import { strFromU8, unzlibSync } from 'fflate';

import { element } from '#browser/report/element';
import { PARTS, type Part } from '#kit/parts';

import type { Files } from '../program/interface';

declare global {
  /** Set by `files.js`: the folders of the parts whose reference solution the site has. */
  var TYPEKV_REFERENCE_FOLDERS: readonly string[];
  /** Set by `reference.js`: the reference solution, compressed, so that nobody reads it by accident. */
  var TYPEKV_REFERENCE: string;
}

export interface Assumed {
  /**
   * The names of the earlier parts of the course that are taken from the reference solution, instead of from the
   * student's code.
   */
  readonly parts: readonly string[];
  /** The files of the reference solution that replace the student's code for these earlier parts. */
  readonly files: Files;
}

/** The storage has this key while the box is ticked. */
const KEY = 'typekv-playground-assumes';

const NOTHING: Assumed = { parts: [], files: {} };

/**
 * Lets a student who is stuck continue with the next part, as `--assume` does. The reference solution is loaded only
 * then, and never shown.
 */
export class AssumedParts {
  private readonly box = element('input', { type: 'checkbox' });
  readonly choice = element('label', {}, this.box, ' Take earlier parts from the reference');

  /** @param storage `undefined` if the browser's storage is unavailable */
  constructor(storage: Storage | undefined) {
    this.box.checked = storage?.getItem(KEY) === 'true';
    this.box.addEventListener('change', () => {
      try {
        if (this.box.checked) storage?.setItem(KEY, 'true');
        else storage?.removeItem(KEY);
      } catch {
        // The storage is full. The choice holds until the page is closed.
      }
    });
  }

  /**
   * Updates the checkbox when `part` is selected. It is hidden if no earlier parts can be taken from the reference
   * solution.
   */
  showPart(part: Part): void {
    this.choice.hidden = before(part).length === 0;
  }

  get isChosen(): boolean {
    return !this.choice.hidden && this.box.checked;
  }

  async of(part: Part): Promise<Assumed> {
    const parts = before(part);
    if (!this.isChosen || parts.length === 0) return NOTHING;
    return { parts: parts.map(({ name }) => name), files: await loadReference() };
  }
}

/** The files of the reference solution that the site has. */
export async function loadReference(): Promise<Files> {
  if (!('TYPEKV_REFERENCE' in globalThis)) await loadScript('assets/playground/reference.js');
  const bytes = Uint8Array.from(atob(TYPEKV_REFERENCE), (character) => character.charCodeAt(0));
  return JSON.parse(strFromU8(unzlibSync(bytes))) as Files;
}

/** The parts that precede `part` in the course and whose reference the site has, except those in its folder. */
function before(part: Part): readonly Part[] {
  return PARTS.slice(0, PARTS.indexOf(part)).filter(
    ({ folder }) => folder !== part.folder && TYPEKV_REFERENCE_FOLDERS.includes(folder),
  );
}

import { loadScript } from '#browser/host/load-script';
import type { Files, PlaygroundGrader } from '../program/interface';

declare global {
  /**
   * Set by `grader.js`. A page that was opened from disk may run scripts but not read them, so the program is a
   * function whose source text the page can get.
   */
  var TYPEKV_GRADER: { readonly program: () => void; readonly given: Files; readonly pages: Files };
}

/** Loads the grader, which is larger than the page. */
export async function loadGrader(): Promise<PlaygroundGrader> {
  await loadScript('assets/playground/grader.js');
  const { program, given, pages } = TYPEKV_GRADER;
  program();
  return makePlaygroundGrader(`(${String(program)})()`, given, pages);
}

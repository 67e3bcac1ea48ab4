import { withoutHints } from '#grader/next/hint-tag';
import { checksum } from '#kit/design/checksum';

import type { Files } from '../../program/interface';
import RELEASED_STUBS from './released-stubs.json';

/**
 * Whether a file is a stub that nobody has edited. A project's stubs can differ from those of the site: they can be
 * guided, have other line ends, or come from the edition of an earlier release.
 *
 * @param path such as `lab1/raw-api.ts`
 */
export function isUntouched(path: string, text: string, stubs: Files): boolean {
  const stub = stubs[path];
  if (stub !== undefined && (text === stub || plain(text) === plain(stub))) return true;
  return RELEASED_STUBS.includes(stubHash(path, text));
}

/** The entry of a stub in `released-stubs.json`, which `npm run record:release` extends. */
export function stubHash(path: string, text: string): number {
  return checksum(new TextEncoder().encode(`${path}\n${plain(text)}`));
}

function plain(text: string): string {
  return withoutHints(text.replace(/\r\n?/g, '\n')).trimEnd();
}

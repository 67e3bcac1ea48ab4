import { PART_FOLDERS } from '#kit/parts';

import type { Files } from '../../program/interface';

/**
 * The files of the parts in a folder or an archive, which can be `labs/`, a folder around it, or a whole checkout of
 * TypeKV.
 *
 * @param files path → content, with any folders before that of the part
 * @returns `lab1/raw-api.ts` → content
 */
export function solutionFiles<Content>(files: ReadonlyMap<string, Content>): ReadonlyMap<string, Content> {
  const found = [...files].flatMap(([path, content]) => {
    const folders = path.split('/');
    const at = folders.findIndex((folder) => PART_FOLDERS.includes(folder));
    if (at < 0 || !path.endsWith('.ts') || folders.includes('node_modules')) return [];
    return [{ home: folders.slice(0, at).join('/'), path: folders.slice(at).join('/'), content }];
  });
  const homes = [...new Set(found.map(({ home }) => home))];
  // A checkout has the parts in several folders; prefer `labs/`.
  const home = homes.find((each) => each.split('/').at(-1) === 'labs') ?? homes[0];
  return new Map(found.filter((file) => file.home === home).map(({ path, content }) => [path, content]));
}

/** Paths as in a checkout, so that the files can be unpacked there. */
export function inCheckout(files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`labs/${path}`, text]));
}

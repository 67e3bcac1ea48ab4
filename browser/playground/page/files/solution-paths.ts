import { PARTS, PART_FOLDERS, type Part } from '#kit/parts';

import type { Files } from '../../program/interface';

/**
 * Selects the files of a solution from an imported folder or archive. The import can be `labs/`, a folder that contains
 * it, or a whole checkout of TypeKV.
 *
 * @param files the contents by path. A path may have any number of folders before the part's folder, such as `lab1/`
 * @returns the contents by paths such as `lab1/raw-api.ts`
 */
export function solutionFiles<Content>(files: ReadonlyMap<string, Content>): ReadonlyMap<string, Content> {
  const found = [...files].flatMap(([path, content]) => {
    const folders = path.split('/');
    const at = folders.findIndex((folder) => PART_FOLDERS.includes(folder));
    if (at < 0 || !path.endsWith('.ts') || isTestFile(path) || folders.includes('node_modules')) return [];
    return [{ home: folders.slice(0, at).join('/'), path: folders.slice(at).join('/'), content }];
  });
  const homes = [...new Set(found.map(({ home }) => home))];
  // A checkout has several folders that contain `lab1/`, `lab2a/` and so on, such as `labs/` and `reference/`. Prefer
  // `labs/`.
  const home = homes.find((each) => each.split('/').at(-1) === 'labs') ?? homes[0];
  return new Map(found.filter((file) => file.home === home).map(({ path, content }) => [path, content]));
}

/** Whether a file is one of the student's own tests. They need jest, which a browser lacks. */
export function isTestFile(path: string): boolean {
  return /\.(?:test|spec)\.ts$/.test(path);
}

/** The paths of a part's stubs, and of the student's own files in its folder. */
export function ownPaths({ folder, files }: Part, all: Files, stubs: Files): readonly string[] {
  const inFolder = Object.keys(all).filter((path) => path.startsWith(`${folder}/`));
  const given = files?.map((file) => `${folder}/${file}`) ?? inFolder.filter((path) => path in stubs);
  return [...given, ...inFolder.filter((path) => !(path in stubs))];
}

/** The files that have a tab. Tasks also refer to the functions of the earlier parts in the folder. */
export function tabPaths(part: Part, all: Files, stubs: Files): readonly string[] {
  const earlier = PARTS.slice(0, PARTS.indexOf(part)).filter(({ folder }) => folder === part.folder);
  return [...new Set([part, ...earlier].flatMap((each) => ownPaths(each, all, stubs)))];
}

/** Paths as in a checkout, so that the files can be unpacked there. */
export function inCheckout(files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`labs/${path}`, text]));
}

/** Says why a student cannot create a file with this path; `undefined` if the path is valid. */
export function problemOfNewPath(path: string, existing: readonly string[]): string | undefined {
  if (!/^(?:[\w-]+\/)+[\w-][\w.-]*\.ts$/.test(path) || path.includes('/node_modules/'))
    return 'Use letters, digits, - and _, and end with .ts. Example: log.ts or tables/reader.ts';
  // Windows and macOS ignore the case of names, so two such files could not be exported.
  const same = existing.find((other) => other.toLowerCase() === path.toLowerCase());
  return same === undefined ? undefined : `labs/${same} exists already. Choose another name.`;
}

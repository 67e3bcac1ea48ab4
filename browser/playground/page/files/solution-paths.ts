import { PARTS, PART_FOLDERS, type Part } from '#kit/parts';

import type { Files } from '../../program/interface';

/** What an imported folder or archive has, by paths below `labs/`. */
export interface FoundSolution<Content> {
  readonly files: ReadonlyMap<string, Content>;
  /** The shared helpers, such as `util.ts`. The playground cannot have them. */
  readonly helpers: readonly string[];
}

/**
 * Selects the files of a solution from an imported folder or archive. The import can be `labs/`, a folder that contains
 * it, or a whole checkout of TypeKV.
 *
 * @param imported the contents by path. A path may have any folders before the part's folder, even one named `lab1/`
 * @throws if the import has several solutions
 */
export function solutionFiles<Content>(imported: ReadonlyMap<string, Content>, stubs: Files): FoundSolution<Content> {
  // Some programs of Windows write backslashes into archives.
  const sources = [...imported]
    .map(([path, content]) => [path.replaceAll('\\', '/'), content] as const)
    .filter(([path]) => isSource(path));
  const home = findHome(
    sources.map(([path]) => path),
    stubs,
  );
  const [files, helpers] = [new Map<string, Content>(), [] as string[]];
  for (const [whole, content] of sources) {
    if (home === undefined || !whole.startsWith(home)) continue;
    const path = whole.slice(home.length);
    if (PART_FOLDERS.includes(path.split('/')[0]!)) files.set(path, content);
    else helpers.push(path);
  }
  return { files, helpers };
}

/** macOS keeps the attributes of `a.ts` in a file named `._a.ts`. */
function isSource(path: string): boolean {
  return path.endsWith('.ts') && !isTestFile(path) && !/(?:^|\/)(?:node_modules\/|\._)/.test(path);
}

/**
 * The folder that contains the folders of the parts: `my-kv/labs/`. Others can look like it, such as `reference/`, or
 * the folder around a project that is named `lab1`. So we prefer the name `labs`, then a folder with a file that has
 * the name of a stub, and then the outermost one.
 */
function findHome(paths: readonly string[], stubs: Files): string | undefined {
  const candidates = paths.flatMap((path) => {
    const names = path.split('/');
    return names.flatMap((name, depth) => {
      if (!PART_FOLDERS.includes(name)) return [];
      const inner = names.slice(depth).join('/');
      const rank = (names[depth - 1] === 'labs' ? 2 : 0) + (inner in stubs ? 1 : 0);
      return [{ home: path.slice(0, -inner.length), rank, depth }];
    });
  });
  const [best] = candidates.sort((left, right) => right.rank - left.rank || left.depth - right.depth);
  if (best === undefined) return undefined;
  const rival = candidates.find(
    ({ home, rank, depth }) => home !== best.home && rank === best.rank && depth === best.depth,
  );
  if (rival !== undefined)
    throw new Error(`both ${best.home} and ${rival.home} have a solution. Open only one of them.`);
  return best.home;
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

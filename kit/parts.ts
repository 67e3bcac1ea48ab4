import { PARTS, type Part } from './part-list';

export { LABS, PARTS, PART_FOLDERS, type Part } from './part-list';

/**
 * The name of the 100-point score to which a part contributes. That is the part's lab, except in an optional lab: there
 * students choose among the parts, so each part has 100 points of its own.
 */
export function countedAs({ lab, name, optional }: Part): string {
  return optional === true ? name : lab;
}

/** The parts that are graded by default: all except those of optional labs. */
export const COURSE_PARTS: readonly Part[] = PARTS.filter(({ optional }) => optional !== true);

/** The parts that the tests of `graded` can load: these parts, and all that they may import. */
export function partsLoadedBy(graded: readonly Pick<Part, 'name'>[]): readonly Part[] {
  return PARTS.slice(0, PARTS.findLastIndex((part) => graded.some(({ name }) => name === part.name)) + 1);
}

/** The file of the page that teaches a part: `docs/lab2aa.md`. It has the part's tasks and hints. */
export function pageFile({ page }: Pick<Part, 'page'>): string {
  return `docs/${page}.md`;
}

/**
 * The files of the pages that teach some parts, in reading order. Parts that share a folder also share an overview,
 * which is named after the folder and comes first: `docs/lab2a.md`.
 */
export function lessonFiles(parts: readonly Part[]): readonly string[] {
  return [...new Set(parts.flatMap((part) => [pageFile({ page: part.folder }), pageFile(part)]))];
}

/**
 * The parts that a name on the command line means: a part, all parts of a folder, or all parts of a lab. `undefined`
 * for an unknown name.
 */
export function partsNamed(name: string): readonly Part[] | undefined {
  const named = PARTS.filter((part) => part.name === name || part.folder === name || part.lab === name);
  return named.length > 0 ? named : undefined;
}

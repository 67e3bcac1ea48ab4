import parts from './parts.json';

/** A part of the course: the smallest unit of code that can be graded. */
export interface Part {
  /** The name on the command line and in the results: `lab2aa`. */
  readonly name: string;
  /** The lab that the part belongs to: `lab2`. The parts of a lab have 100 points. */
  readonly lab: string;
  /** The folder in `labs/` and `reference/`: `lab2a`. Parts that share a folder are graded one after the other. */
  readonly folder: string;
  /** The subject of the part, for people. */
  readonly title: string;
  /** The page in `docs/` that teaches it, without `.md`: `lab2aa`. See `pageFile`. */
  readonly page: string;
  /**
   * The files that belong to this part and not to the others in its folder: `["election.ts", "log.ts"]`. Only for parts
   * that share a folder; the other parts have all files of their folder.
   */
  readonly files?: readonly string[];
  /**
   * Only for a part in which students choose the design: the files that the tests load, such as `["engine.ts"]`. Only
   * these files have stubs. Students add files of their own.
   */
  readonly entryPoints?: readonly string[];
  /**
   * Whether the part belongs to an optional lab. Commands, totals and overviews leave such a part out unless the user
   * names it, as in `grade lab5`. No required part depends on it. Default false.
   */
  readonly optional?: boolean;
}

/**
 * All parts, in the order of the course: a part may import the parts before it. This is the single source of truth,
 * which the catalogue of graded tests, the loader, the lint rules, the handout and the site all read.
 */
export const PARTS: readonly Part[] = parts;

/**
 * The name of the 100-point score to which a part contributes. That is the part's lab, except in an optional lab: there
 * students choose among the parts, so each part has 100 points of its own.
 */
export function countedAs({ lab, name, optional }: Part): string {
  return optional === true ? name : lab;
}

/** The parts that are graded by default: all except those of optional labs. */
export const COURSE_PARTS: readonly Part[] = PARTS.filter(({ optional }) => optional !== true);

/** The folders of the parts, each once, in the order of the course. */
export const PART_FOLDERS: readonly string[] = [...new Set(PARTS.map((part) => part.folder))];

/** The file of the page that teaches a part: `docs/lab2aa.md`. It has the part's tasks, contract and hints. */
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

/** The labs, each once, in the order of the course. */
export const LABS: readonly string[] = [...new Set(PARTS.map((part) => part.lab))];

/**
 * The parts that a name on the command line means: a part, all parts of a folder, or all parts of a lab. `undefined`
 * for an unknown name.
 */
export function partsNamed(name: string): readonly Part[] | undefined {
  const named = PARTS.filter((part) => part.name === name || part.folder === name || part.lab === name);
  return named.length > 0 ? named : undefined;
}

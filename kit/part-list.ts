/** The parts that come with TypeKV. Read the list through `kit/parts.ts`. */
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
  /** The files of earlier parts in its folder that students complete in this part: `["log.ts"]`. */
  readonly continues?: readonly string[];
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
  /**
   * Whether the part's code neither sends Raft's messages nor writes its log, although Raft may run in its tests.
   * Stories and reports then fold these events away. Default false.
   */
  readonly isAboveRaft?: boolean;
  /**
   * Whether an instructor has written the part as a lab of their own. Such a lab is optional, and builds only on
   * the parts that the course file lists for it. Default false.
   */
  readonly isOwnLab?: boolean;
}

/** The parts that come with TypeKV, in the order of the course: a part may import the parts before it. */
export const PARTS: readonly Part[] = parts;

/** The folders of the parts, each once, in the order of the course. */
export const PART_FOLDERS = distinct('folder');

/** The labs, each once, in the order of the course. */
export const LABS = distinct('lab');

function distinct(field: 'folder' | 'lab'): readonly string[] {
  return Object.freeze([...new Set(PARTS.map((part) => part[field]))]);
}

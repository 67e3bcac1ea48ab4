/**
 * An **own lab** is a part that an instructor has written. Its page and its stubs are plain data that travel with its
 * tests: see `ExtraTestFiles`. Its solution is never among them.
 */
import { setOwnLabs } from '#kit/part-list';

export interface OwnLab {
  /** The name of the part, and of its folder in a solution. */
  readonly name: string;
  readonly title: string;
  /** The lab's folder, as a path among the sources of the extra tests. */
  readonly folder: string;
  /** The Markdown of the page, without the answers for instructors. */
  readonly page: string;
  /** The stubs with their hints, by their paths in the part's folder. */
  readonly stubs: Readonly<Record<string, string>>;
}

/** The absolute paths of a lab's files, on the machine of its author. */
export interface OwnLabSource {
  readonly name: string;
  readonly title: string;
  readonly folder: string;
  readonly page: string;
  readonly tests: string;
  readonly solution: string;
}

/** The folder in a lab that has its solution. */
export const SOLUTION_FOLDER = 'solution';

let labs: readonly OwnLab[] = [];
let sources: readonly OwnLabSource[] = [];

/** Makes these labs parts of the course in this process. */
export function useOwnLabs(current: readonly OwnLab[]): void {
  labs = current;
  setOwnLabs(current);
}

/** Like `useOwnLabs`, for the labs that a course file names. Their files have not been read yet. */
export function useOwnLabSources(current: readonly OwnLabSource[]): void {
  sources = current;
  setOwnLabs(current);
}

export function ownLabs(): readonly OwnLab[] {
  return labs;
}

export function ownLab(name: string): OwnLab | undefined {
  return labs.find((lab) => lab.name === name);
}

/** `undefined` unless this process has read the course file that names the lab. */
export function ownLabSource(name: string): OwnLabSource | undefined {
  return sources.find((lab) => lab.name === name);
}

/** The stubs of some labs with their hints, by their paths in a project: `labs/commit/participant.ts`. */
export function stubsOfOwnLabs(chosen: readonly OwnLab[] = labs): ReadonlyMap<string, string> {
  return new Map(
    chosen.flatMap(({ name, stubs }) => Object.entries(stubs).map(([path, text]) => [`labs/${name}/${path}`, text])),
  );
}

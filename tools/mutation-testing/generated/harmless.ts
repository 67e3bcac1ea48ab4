/**
 * Reads the lists of the generated mutants that no test has to kill. Each part has one, such as
 * `grader/parts/lab2a/mutants/lab2ab.harmless`. An empty line ends a group:
 *
 *     # The reason, in one or more lines.
 *     sendAppend-drop-commit
 *     sendAppend-cut-commit
 */
import { readFiles } from '#grader/mutants/files';
import { type Mutant, mutantsFolder } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import type { Part } from '#kit/parts';

export interface Harmless {
  /** The mutant's id. */
  readonly id: string;
  /** Empty if the group has no reason. */
  readonly reason: string;
  /** The file and line of the name. */
  readonly origin: string;
}

export function harmlessFile({ name, folder }: Pick<Part, 'name' | 'folder'>): string {
  return `${mutantsFolder(folder)}/${name}.harmless`;
}

export function readHarmless(parts: readonly Pick<Part, 'name' | 'folder'>[]): Harmless[] {
  const files = readFiles(PROJECT_ROOT, parts.map(harmlessFile));
  return parts.flatMap((part) => parseHarmless(part, files.get(harmlessFile(part)) ?? ''));
}

export function parseHarmless(part: Pick<Part, 'name' | 'folder'>, text: string): Harmless[] {
  const listed: Harmless[] = [];
  let reason = '';
  for (const [i, line] of text
    .split('\n')
    .map((each) => each.trim())
    .entries()) {
    if (line === '') reason = '';
    else if (line.startsWith('#')) reason = `${reason} ${line.slice(1).trim()}`.trim();
    else listed.push({ id: `${part.name}/${line}`, reason, origin: `${harmlessFile(part)}:${i + 1}` });
  }
  return listed;
}

/** One message for each listed name that is not generated, or has no reason. */
export function harmlessProblems(listed: readonly Harmless[], generated: readonly Pick<Mutant, 'id'>[]): string[] {
  return listed.flatMap(({ id, reason, origin }) => {
    if (!generated.some((mutant) => mutant.id === id))
      return [`${origin}: no mutant ${id} is generated. Remove the name, or correct it.`];
    return reason === '' ? [`${origin}: ${id} has no reason. Write it above the name, after a #.`] : [];
  });
}

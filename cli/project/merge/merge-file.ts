import { mergeDeclarations } from './merge-declarations';
import { mergeJson } from './merge-json';
import { mergeLines } from './merge-lines';
import type { Merge } from './merge-result';

/** A file of a project in three versions. `undefined`: there is no such file. */
export interface FileVersions {
  /** As TypeKV gave it. */
  readonly base: string | undefined;
  /** As it is in the project. */
  readonly own: string | undefined;
  /** As the newer TypeKV gives it. */
  readonly given: string;
}

/**
 * Brings the changes of a newer TypeKV into a file that the student may have changed or deleted. What only one side has
 * changed is taken. A function that the student has written is never changed.
 */
export function mergeFile(path: string, { base, own, given }: FileVersions): Merge {
  if (own === given || base === given) return { text: own, conflicts: [] };
  if (own === base) return { text: given, conflicts: [] };
  if (own === undefined) return { text: undefined, conflicts: [] };
  const whole = { text: own, conflicts: [{ name: undefined, before: base ?? '', now: given }] };
  if (base === undefined) return whole;
  if (path.endsWith('.ts')) return mergeDeclarations({ base, own, given }) ?? whole;
  const fields = path.endsWith('.json') ? mergeJson({ base, own, given }) : undefined;
  if (fields !== undefined) return fields;
  const { text, conflicts } = mergeLines(base, own, given);
  return { text, conflicts: conflicts.map((each) => ({ name: undefined, ...each })) };
}

import { mergeDeclarations } from './merge-declarations';
import { mergeJson } from './merge-json';
import { mergeLines } from './merge-lines';
import type { Merge } from './merge-result';

/** A file of a project in three versions. `undefined`: there is no such file. */
export interface FileVersions {
  /** The file as the older TypeKV provided it. */
  readonly base: string | undefined;
  /** The file as it is in the student's project. */
  readonly own: string | undefined;
  /** The file as the newer TypeKV provides it. */
  readonly given: string;
}

/**
 * Three-way merge of a newer TypeKV's changes into a file that the student may have changed or deleted. A change that
 * only one side made is accepted. A function that the student has written is never changed.
 */
export function mergeFile(path: string, { base, own, given }: FileVersions): Merge {
  if (own === given) return { text: own, conflicts: [] };
  if (own === base) return { text: given, conflicts: [] };
  if (own === undefined) return { text: undefined, conflicts: [] };
  const conflict = { name: undefined, before: base ?? '', now: given };
  const kept = { text: own, conflicts: base === given ? [] : [conflict] };
  // The student may have made a file of settings before TypeKV had one.
  if (base === undefined) return (path.endsWith('.json') ? mergeJson({ base: '{}', own, given }) : undefined) ?? kept;
  // Code is merged even if TypeKV has not changed the file, because its comments may be older than the base.
  if (path.endsWith('.ts')) return mergeDeclarations({ base, own, given }) ?? kept;
  if (base === given) return kept;
  const fields = path.endsWith('.json') ? mergeJson({ base, own, given }) : undefined;
  if (fields !== undefined) return fields;
  const { text, conflicts } = mergeLines(base, own, given);
  return { text, conflicts: conflicts.map((each) => ({ name: undefined, ...each })) };
}

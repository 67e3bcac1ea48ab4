import { basename } from 'node:path';

import type { Conflict } from './merge/merge-result';

/** A file with places that both the student and the newer TypeKV have changed. */
export interface UnmergedFile {
  readonly path: string;
  /** See `placesIn`. */
  readonly places: string;
  /** Where the new version of the file was written. `undefined` if the student declined it. */
  readonly beside: string | undefined;
}

/** Lists the places of the conflicts: `rawGet and the comment above rawPut`. */
export function placesIn(conflicts: readonly Conflict[]): string {
  const names = [...new Set(conflicts.map(({ name }) => name ?? 'the same lines'))];
  return names.length === 1 ? names[0]! : `${names.slice(0, -1).join(', ')} and ${names.at(-1)!}`;
}

/** The final message of an update that changed something. */
export function summary(files: readonly UnmergedFile[]): string {
  if (files.length === 0) return 'Your project has the files of this TypeKV. Your functions were not changed.';
  const lines = files.map(({ path, places, beside }) =>
    beside === undefined
      ? `  ${path}: ${places}. The new file was not written. To be asked again, run npx typekv update.`
      : `  ${path}: ${places}. The new file is ${beside}.`,
  );
  return ['Your project has the files of this TypeKV, except these places, which were not changed:', ...lines].join(
    '\n',
  );
}

/** The steps after a change of the edition. */
export function stepsAfterUpdate(manager: string, isInstalled: boolean): string {
  return [
    ...(isInstalled ? [] : [`Run ${manager} install to install this TypeKV.`]),
    RESTART_WATCH,
    'If you work in a team, run git add -A, because .typekv/ has new files. Then commit and push.',
    `Tell your teammates to pull, run ${manager} install (not update), and restart their watches.`,
  ].join('\n');
}

export const RESTART_WATCH = 'If a watch is running, such as npx typekv next --watch, restart it.';

/** @param isAbove whether a file with this name exists in the parent folder of the project */
export function noSuchFile(file: string, isAbove: boolean): string {
  const above = `npx typekv update ../${basename(file)}`;
  const advice = isAbove
    ? `It is in the folder above. Type: ${above}`
    : `If the file is in the folder above your project, type: ${above}`;
  return `update ${file}: there is no such file. ${advice}`;
}

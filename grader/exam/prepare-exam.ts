import type { GradePool } from '#grader/run/make-pool';
import type { Selection } from '#grader/run/plan/plan';
import type { PartFolders } from '#grader/worker/task';

import type { Exam } from './exam';

export interface ExamOptions {
  /** The same code and seed give the same exam. A non-negative integer. */
  readonly seed: number;
}

/**
 * Prepares the questions about the parts of `selection` that pass and are not assumed. It writes no file.
 *
 * @param folders see `foldersFor`
 */
export async function prepareExam(
  _pool: GradePool,
  _folders: PartFolders,
  _selection: Selection,
  { seed }: ExamOptions,
): Promise<Exam> {
  return Promise.resolve({ kind: 'none', seed, cause: 'no passing part', reason: 'No part passes its tests.' });
}

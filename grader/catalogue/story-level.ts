import type { Place } from '#harness/report/story/clue';
import { isAboutRaft } from '#harness/report/story/from-trace/topics';
import type { Failure } from '#harness/verdict/verdict';
import { PARTS, type Part } from '#kit/parts';

import { recordOf } from './properties';

/**
 * Whether a failure is told above Raft. That is so if the part under test only builds on Raft, unless the property is
 * one of Raft or its host, or their code has broken a clause or thrown the error.
 *
 * @param clause the function that has broken a clause in this run
 */
export function isStoryAboveRaft(
  part: Part | undefined,
  { verdict, property, stack = [] }: Pick<Failure, 'verdict' | 'property' | 'stack'>,
  clause?: Pick<Place, 'file'>,
): boolean {
  if (part?.isAboveRaft !== true || isAboutRaft(recordOf(property).topic)) return false;
  const folders = [clause, verdict === 'crash' ? stack[0] : undefined].map((place) => place?.file.split('/').at(-2));
  return !PARTS.some(({ folder, isAboveRaft }) => isAboveRaft !== true && folders.includes(folder));
}

import { type Feature, type System, THIS_SYSTEM } from '#server/system/system';
import { UsageError } from '#grader/usage-error';

import type { FaultKind } from './fault-plan';

const NEEDS: Partial<Record<FaultKind, Feature>> = { pause: 'pause', split: 'pause', disk: 'full disk' };

export interface PossibleFaults {
  readonly kinds: readonly FaultKind[];
  /** The kinds that this machine cannot inject, each with the reason: `disk: macOS has no prlimit`. */
  readonly leftOut: readonly string[];
}

/** The kinds of faults that this machine can inject. @throws UsageError if it can inject none of them */
export function possibleFaults(wanted: readonly FaultKind[], system: System = THIS_SYSTEM): PossibleFaults {
  const answers = wanted.map((kind) => ({ kind, reason: NEEDS[kind] && system.whyNot(NEEDS[kind]) }));
  const kinds = answers.filter(({ reason }) => reason === undefined).map(({ kind }) => kind);
  const leftOut = answers.filter(({ reason }) => reason !== undefined).map(({ kind, reason }) => `${kind}: ${reason}`);
  if (kinds.length === 0)
    throw new UsageError(`--faults: this machine cannot inject them (${leftOut.join('; ')}). Choose other faults.`);
  return { kinds, leftOut };
}

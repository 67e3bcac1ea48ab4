import type { Address } from '#harness/simulation/address';
import type { Window } from '#harness/simulation/faults/conditions';
import type { FaultDescription } from '#harness/simulation/faults/fault-definition';

/** A fault that a scenario applies to a single request. The window spans the repetitions of the request. */
export interface RequestFault extends Window {
  readonly kind: 'request';
  readonly sender: Address;
  /** The sender, the request and what happens to it, as a sentence for the report. */
  readonly what: string;
}

export const requestFault: FaultDescription<RequestFault> = {
  kind: 'request',
  time: ({ fromMs, toMs }) => ({ fromMs, toMs }),
  addresses: ({ sender }) => [sender],
  describe: ({ what }) => what,
};

/** The same fault within this time counts as a repetition. */
const REPETITION_MS_MAX = 1000;

/** Adds a fault to the list. A repetition extends the window of the earlier fault, so an outage is one entry. */
export function withRequestFault(faults: readonly RequestFault[], next: RequestFault): readonly RequestFault[] {
  const earlier = faults.find(({ what, toMs }) => what === next.what && next.fromMs - toMs <= REPETITION_MS_MAX);
  if (earlier === undefined) return [...faults, next];
  return faults.map((fault) => (fault === earlier ? { ...earlier, toMs: next.toMs } : fault));
}

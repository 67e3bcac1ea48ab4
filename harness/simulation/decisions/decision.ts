import type { Address } from '#harness/simulation/address';

/**
 * What a person decides instead of the schedule: which event happens next, or that something fails. Only what a real
 * network, disk or machine could do.
 */
export type Decision =
  /** Runs a pending event now. `event` is the id of a pending event, such as `store 1 → store 2`. */
  | { readonly do: 'run'; readonly event: string }
  /** A message is lost. */
  | { readonly do: 'drop'; readonly event: string }
  /** A copy of a message arrives now. The message itself still arrives later. */
  | { readonly do: 'duplicate'; readonly event: string }
  /** An event happens `ms` virtual milliseconds later. Others overtake it. */
  | { readonly do: 'delay'; readonly event: string; readonly ms: number }
  /** The store loses its power. `unsynced`: what happens to the writes that were not synced. */
  | { readonly do: 'crash'; readonly store: Address; readonly unsynced: 'lost' | 'kept' }
  | { readonly do: 'restart' | 'pause' | 'resume'; readonly store: Address }
  /** From now on, messages from one to the other are lost, also those in flight. */
  | { readonly do: 'cut' | 'connect'; readonly from: Address; readonly to: Address }
  /** The same for all links between the store and the other nodes. Clients still reach it. */
  | { readonly do: 'isolate' | 'rejoin'; readonly store: Address }
  /** All faults end: links are connected, stores run. */
  | { readonly do: 'heal' };

/**
 * A decision takes the place of event number `step` of the run; the first event has number 1. At most one per step, in
 * the order of the steps. Between decisions, the earliest event happens.
 */
export type DecisionAt = Decision & { readonly step: number };

import { type Address, actorName } from '#harness/simulation/address';
import { type NodeNames, withNames } from '#harness/trace/renamed';

/**
 * A step that the user of the debugger chooses: the next event to run, or a fault. Decisions are limited to what a real
 * network, disk or machine could do.
 */
export type Decision =
  /** Runs a pending event now. `event` is the id of a pending event, such as `store 1 → store 2`. */
  | { readonly do: 'run'; readonly event: string }
  /** Drops a message. */
  | { readonly do: 'drop'; readonly event: string }
  /** A copy of a message arrives now. The message itself still arrives later. */
  | { readonly do: 'duplicate'; readonly event: string }
  /** An event happens `ms` virtual milliseconds later. Others overtake it. */
  | { readonly do: 'delay'; readonly event: string; readonly ms: number }
  /** Crashes the store, as by a power failure. `unsynced` says whether its unsynced writes survive. */
  | { readonly do: 'crash'; readonly store: Address; readonly unsynced: 'lost' | 'kept' }
  | { readonly do: 'restart' | 'pause' | 'resume'; readonly store: Address }
  /** Cuts or reconnects the link from `from` to `to`. A cut link drops all messages, including those in flight. */
  | { readonly do: 'cut' | 'connect'; readonly from: Address; readonly to: Address }
  /** Cuts all links between the store and the other nodes. Clients can still reach the store. */
  | { readonly do: 'isolate'; readonly store: Address }
  /** Reconnects these links, but not those to the nodes in `except`. */
  | { readonly do: 'rejoin'; readonly store: Address; readonly except?: readonly Address[] }
  /** Ends all faults: reconnects all links and restarts all stores. */
  | { readonly do: 'heal' };

/**
 * A decision together with its position in the run: it takes the place of event number `step`, counted from 1. A list
 * of decisions is sorted by step, and has at most one decision per step. In a step without a decision, the earliest
 * pending event runs.
 */
export type DecisionAt = Decision & { readonly step: number };

const STORE_ENDS = {
  restart: 'restarts',
  pause: 'is paused',
  resume: 'resumes',
  isolate: 'is cut off from the others',
  rejoin: 'is connected again',
} as const;

const EVENT_ENDS = { run: 'is next', drop: 'is lost', duplicate: 'arrives twice', delay: 'is late' } as const;

/**
 * What a decision does: `store 2 is paused`.
 * @param summary says what the event is, if the decision is about one
 */
export function describeDecision(decision: Decision, names: NodeNames, summary = 'one message'): string {
  if ('event' in decision) return `${withNames(decision.event, names)}, ${summary}, ${EVENT_ENDS[decision.do]}`;
  const name = (address: Address): string => withNames(actorName(address), names);
  if (decision.do === 'heal') return 'all faults end';
  if ('from' in decision) {
    const state = decision.do === 'cut' ? 'cut' : 'connected';
    return `the link from ${name(decision.from)} to ${name(decision.to)} is ${state}`;
  }
  const store = name(decision.store);
  if (decision.do !== 'crash') return `${store} ${STORE_ENDS[decision.do]}`;
  return `${store} loses its power, and ${decision.unsynced === 'lost' ? 'loses' : 'keeps'} its unsynced writes`;
}

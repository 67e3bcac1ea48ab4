import type { MemTree } from '#kit/engines/mem-tree';

import type { Call } from './client-run';
import { type OwnerOf, describeStoreCall, describeResponse, printTimestamp } from './describe-call';

/** A step of an exploration. */
export type Step =
  | CallStep
  /** Time advances until the locks of all started transactions have expired. */
  | { readonly kind: 'expire' }
  /** The client crashes, and takes no more steps. */
  | { readonly kind: 'crash'; readonly actor: string };

export interface CallStep {
  readonly kind: 'call';
  /** The client that takes the step: `client 1`. */
  readonly actor: string;
  readonly call: Call;
  readonly response: unknown;
  /** The region's data after the request. */
  readonly data?: MemTree;
  /**
   * Set for a duplicated request. `first`: the original arrives, and the duplicate is still in flight. `second`: the
   * duplicate arrives, and its response is discarded.
   */
  readonly copy?: 'first' | 'second';
}

/** A step in words: `prewrite "x" (primary)` and `locked`. */
export interface StepText {
  readonly what: string;
  readonly result?: string;
}

const COPIES = { first: ' (sent twice)', second: ' (second copy)' };

export function textsOf(path: readonly Step[]): StepText[] {
  const ownerOf = ownersIn(path);
  return path.map((step) => {
    if (step.kind === 'expire') return { what: 'time passes: the locks of all transactions that have started expire' };
    if (step.kind === 'crash') return { what: 'crashes' };
    const { call, response, copy } = step;
    if (call.method === 'timestamp') return { what: 'get a timestamp', result: printTimestamp(response as bigint) };
    return {
      what: `${describeStoreCall(call, ownerOf)}${copy ? COPIES[copy] : ''}`,
      result: describeResponse(call, response, ownerOf),
    };
  });
}

/** One numbered line per step. */
export function printPath(path: readonly Step[]): string {
  return printSteps(path)
    .map((step, i) => `  ${i + 1}. ${step}`)
    .join('\n');
}

/** One text per step: `client 1: prewrite "x" (primary) → locked`. */
export function printSteps(path: readonly Step[]): string[] {
  return textsOf(path).map(({ what, result }, i) => {
    const step = path[i]!;
    const actor = step.kind === 'expire' ? '' : `${step.actor}${step.kind === 'crash' ? '' : ':'} `;
    return `${actor}${what}${result === undefined ? '' : ` → ${result}`}`;
  });
}

/**
 * Maps start timestamps to clients. The first timestamp that a client gets is the start timestamp of its transaction.
 */
function ownersIn(path: readonly Step[]): OwnerOf {
  const owners = new Map<unknown, string>();
  for (const step of path)
    if (step.kind === 'call' && step.call.method === 'timestamp' && ![...owners.values()].includes(step.actor))
      owners.set(step.response, step.actor);
  return (startTimestamp) => owners.get(startTimestamp) ?? `transaction ${printTimestamp(startTimestamp)}`;
}

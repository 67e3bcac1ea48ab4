import { quantity } from '#kit/quantity';

import type { Operation } from './history';
import type { SequentialModel } from './model';
import type { CompiledHistory } from './search/compiled-history';
import { NONE } from './search/facts';

/**
 * Explains in words why the result of the operation `stuck[0]` is impossible in any linearization. If two or three
 * operations are enough to show this, the explanation names them.
 *
 * @param history the history up to the return of `stuck[0]`
 * @param operations the operations with their final outcomes
 * @param stuck the illegal operation, followed by the operations that were still running when it returned
 */
export function whyStuck<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  history: CompiledHistory,
  operations: readonly Operation<Input, Output>[],
  stuck: readonly Operation<Input, Output>[],
): { message: string; named: readonly Operation<Input, Output>[] } {
  const [first, ...others] = stuck;
  const returned = history.timeline.determinate - 1;
  const describe = (operation: Operation<Input, Output>): string =>
    `${model.describe(operation.input, operation.output)} by client ${operation.client}`;
  const byInvocation = new Map(operations.map((operation) => [operation.invokedAt, operation]));
  const named: Operation<Input, Output>[] = [];
  const name = (rank: number): string => {
    named.push(byInvocation.get(history.timeline.invokedAt[rank]!)!);
    return describe(named.at(-1)!);
  };
  const reason =
    whyNotHeld(history, returned, name) ??
    `no order of the ${quantity(returned, 'operation')} that returned before it and the ` +
      `${quantity(others.length, 'operation')} ` +
      'concurrent with it explains its result';
  return { message: `${describe(first!)} is illegal: ${reason}.`, named };
}

/**
 * Explains why the operation `reader` cannot have read a value that it returned. Undefined if this cannot be shown with
 * two or three operations.
 */
function whyNotHeld(history: CompiledHistory, reader: number, name: (rank: number) => string): string | undefined {
  const derived = history.facts.derived.get(reader) ?? [];
  for (const fact of history.facts.requires[reader]!) {
    if (derived.includes(fact)) continue;
    if (isInvented(history, fact, reader)) return 'no operation invoked before its return can have written this value';
    const overwriter = overwriterOf(history, fact, reader);
    if (overwriter !== undefined) return describeOverwriter(overwriter, name);
  }
  return undefined;
}

function describeOverwriter({ write, origin, seenBy }: Overwriter, name: (rank: number) => string): string {
  const since = seenBy === undefined ? 'which returned' : `although ${name(seenBy)} saw it and returned`;
  const older =
    origin === undefined
      ? ''
      : `. It sees the older ${name(origin)}, which returned before the newer write was invoked`;
  return `it does not see ${name(write)}, ${since} before this operation was invoked${older}`;
}

/**
 * Evidence of a stale read: a write that comes after every possible writer of the value, and before the read.
 * Operations are identified by rank; see `Timeline`.
 */
interface Overwriter {
  readonly write: number;
  /** The operation that wrote the stale value. Undefined if it is the initial value. */
  readonly origin: number | undefined;
  /**
   * An operation that read the newer value before the reader was invoked, if the write itself had not returned by then.
   */
  readonly seenBy: number | undefined;
}

/** Whether the reader saw a value that no operation invoked before its return can have written. */
function isInvented({ facts, timeline }: CompiledHistory, fact: number, reader: number): boolean {
  if (facts.holdsInitially[fact]) return false;
  return facts.establishedBy[fact]!.every((rank) => timeline.invokedAt[rank]! > timeline.returnedAt[reader]!);
}

/**
 * Finds a write that must have overwritten the value before the reader was invoked. Undefined if there is none, or if
 * the value has several possible writers.
 */
function overwriterOf(history: CompiledHistory, fact: number, reader: number): Overwriter | undefined {
  const { facts, timeline } = history;
  const origins = facts.establishedBy[fact]!.filter((rank) => timeline.invokedAt[rank]! < timeline.returnedAt[reader]!);
  if (origins.length + Number(facts.holdsInitially[fact]) !== 1) return undefined;
  const [origin] = origins;
  const since = origin === undefined ? -Infinity : timeline.returnedAt[origin]!;
  for (let write = 0; write < timeline.operations.length; write++) {
    const left = facts.blind[write]!;
    const isOther = left !== NONE && left !== fact && facts.locationOf[left] === facts.locationOf[fact];
    if (!isOther || timeline.invokedAt[write]! < since) continue;
    if (returnedBefore(history, write, reader)) return { write, origin, seenBy: undefined };
    const seenBy = witness(history, write, reader);
    if (seenBy !== undefined) return { write, origin, seenBy };
  }
  return undefined;
}

/**
 * Finds a witness that `write` had taken effect: an operation that read a value that only `write` can have written, and
 * returned before the reader was invoked.
 */
function witness(history: CompiledHistory, write: number, reader: number): number | undefined {
  const { facts } = history;
  const fact = facts.blind[write]!;
  if (facts.holdsInitially[fact] || facts.establishedBy[fact]!.length > 1) return undefined;
  return facts.requiredBy[fact]!.find((rank) => returnedBefore(history, rank, reader));
}

function returnedBefore({ timeline }: CompiledHistory, rank: number, other: number): boolean {
  return timeline.returnedAt[rank]! < timeline.invokedAt[other]!;
}

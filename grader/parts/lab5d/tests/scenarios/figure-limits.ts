import { printCount } from '#harness/scenario/replicator/figures';
import { violation } from '#harness/verdict/verdict';
import type { Property } from '#harness/verdict/property';

import type { Load, Measured } from './measure';

/** The metrics, each measured per 1,000 commands. */
export type FigureName = 'messages' | 'syncs' | 'milliseconds';

/** A workload, and the maximum that one metric may reach under it. */
export interface FigureLimit {
  readonly property: Property;
  readonly load: Load;
  readonly figure: FigureName;
  readonly max: number;
  /**
   * The metric's value for the naive solution in the lab instructions, which handles commands one at a time.
   * `reference` is the value for the reference solution.
   */
  readonly naive: number;
  readonly reference: number;
}

const PER = 1_000;

export function figureOf({ figures, milliseconds }: Measured, { figure, load }: FigureLimit): number {
  const found = { messages: figures.messages, syncs: figures.syncs, milliseconds }[figure];
  return Math.round((found * PER) / load.commands);
}

/**
 * @returns a description of the measured value and its limit
 * @throws RunFailed if the value exceeds the limit; the message has a breakdown
 */
export function checkFigure(measured: Measured, limit: FigureLimit): string {
  const found = figureOf(measured, limit);
  if (found > limit.max) throw violation(limit.property, describe(measured, limit, found));
  return (
    `${printCount(found)} ${UNITS[limit.figure]} per 1,000 commands\nlimit ${printCount(limit.max)}, naive ` +
    `solution ${printCount(limit.naive)}, reference ${printCount(limit.reference)}`
  );
}

export const UNITS = { messages: 'messages between stores', syncs: 'syncs of all stores', milliseconds: 'ms' } as const;

function describe({ figures }: Measured, { load, figure, max, naive, reference }: FigureLimit, found: number): string {
  const clients = load.clients === 1 ? 'One client sends' : `${printCount(load.clients)} clients send`;
  const parts = {
    messages: () => `In the run: ${figures.describeMessages()}.`,
    syncs: () => `In the run: ${figures.describeSyncs()}.`,
    milliseconds: () => `Where the time of a command went on the leader, on average:\n${figures.describeTimes()}`,
  };
  return (
    `${clients} ${printCount(load.commands)} commands. Expected at most ${printCount(max)} ${UNITS[figure]} per ` +
    `1,000 commands, found ${printCount(found)}. One command after the other needs ${printCount(naive)}, the ` +
    `reference ${printCount(reference)}.\n${parts[figure]()}`
  );
}

import { printCount } from '#harness/scenario/replicator/figures';
import { violation } from '#harness/scenario/verdict';
import type { Property } from '#harness/scenario/property';

import type { Load, Measured } from './measure';

/** What is measured, per 1,000 commands. */
export type FigureName = 'messages' | 'syncs' | 'milliseconds';

/** A load with the maximum of one figure. */
export interface FigureLimit {
  readonly property: Property;
  readonly load: Load;
  readonly figure: FigureName;
  readonly max: number;
  /** The figure of the solution on the page that handles one command after the other, and that of the reference. */
  readonly naive: number;
  readonly reference: number;
}

const PER = 1_000;

export function figureOf({ figures, milliseconds }: Measured, { figure, load }: FigureLimit): number {
  const found = { messages: figures.messages, syncs: figures.syncs, milliseconds }[figure];
  return Math.round((found * PER) / load.commands);
}

/**
 * @returns the figure with its limit, for people
 * @throws RunFailed if the figure is above its maximum; the message says what it consists of
 */
export function checkFigure(measured: Measured, limit: FigureLimit): string {
  const found = figureOf(measured, limit);
  if (found > limit.max) throw violation(limit.property, describe(measured, limit, found));
  return (
    `${printCount(found)} ${UNITS[limit.figure]} per 1,000 commands\nlimit ${printCount(limit.max)}, naive ` +
    `solution ${printCount(limit.naive)}, reference ${printCount(limit.reference)}`
  );
}

const UNITS = { messages: 'messages between stores', syncs: 'syncs of all stores', milliseconds: 'ms' } as const;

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

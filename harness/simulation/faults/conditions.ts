import type { Address } from '#harness/simulation/address';

/** From `fromMs` (inclusive) to `toMs` (exclusive), in virtual milliseconds since the start of the run. */
export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

/** One direction of a link, or of many links. */
export interface Direction {
  readonly from: Address | 'any';
  readonly to: Address | 'any';
}

/**
 * The condition of one direction of a link at one moment. If several faults of one kind are active, the worst one
 * counts.
 */
export interface LinkCondition {
  /** Whether the link drops every message. */
  cut: boolean;
  /** The active stall, if any. The link holds all messages until this window ends. */
  stall: Window | undefined;
  lossPerMille: number;
  /** If set, the link drops every message of this type. */
  lostType: string | undefined;
  duplicationPerMille: number;
  /** If set, the link holds the duplicates until this window ends. */
  lateDuplicates: Window | undefined;
  /** How many of the messages on the link, and on its reverse, bring ghosts; see `kinds/ghosts.ts`. */
  ghostsPerMille: number;
  /** Only messages that were sent before this time can be ghosts. */
  ghostsBeforeMs: number;
  reorderingPerMille: number;
  reorderingMs: number;
  delayMs: number;
}

/** The condition of a store at one moment. */
export interface StoreCondition {
  /** The factor by which the disk is slower; 1 is normal. */
  diskSlowdown: number;
  /** The extra delay of the store's messages, timers and disk completions, in milliseconds. */
  delayMs: number;
}

/** The network asks for the condition of the link when it sends or delivers a message. */
export interface LinkConditions {
  link(from: Address, to: Address): Readonly<LinkCondition>;
}

export function normalLink(): LinkCondition {
  return {
    cut: false,
    stall: undefined,
    lossPerMille: 0,
    lostType: undefined,
    duplicationPerMille: 0,
    lateDuplicates: undefined,
    ghostsPerMille: 0,
    ghostsBeforeMs: Infinity,
    reorderingPerMille: 0,
    reorderingMs: 0,
    delayMs: 0,
  };
}

export function normalStore(): StoreCondition {
  return { diskSlowdown: 1, delayMs: 0 };
}

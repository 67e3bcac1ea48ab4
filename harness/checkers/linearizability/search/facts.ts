import type { Effect } from '../model';
import { AppendChains } from './append-chains';
import { LocationValues } from './location-values';

/** No fact, or no location. */
export const NONE = -1;

/**
 * An index of the *facts* of a history. A fact says "this location contains this value". A read *requires* a fact, and
 * a write *establishes* one. Facts and locations are numbered, and operations are identified by rank (see `Timeline`).
 * All lists of ranks are ascending.
 *
 * *Garbage* is a value that no operation depends on, neither on the value itself nor on any value that begins with it.
 */
export interface Facts {
  readonly count: number;
  readonly locations: readonly string[];
  /** For each fact: its location. */
  readonly locationOf: readonly number[];
  readonly valueOf: readonly string[];
  /**
   * For each fact: the operations that can take effect only while it holds. An operation with an unknown outcome is
   * listed only if it must take effect in every linearization.
   */
  readonly requiredBy: readonly (readonly number[])[];
  /** For each fact: all operations that may establish it. Appends are included only if the fact is required. */
  readonly establishedBy: readonly (readonly number[])[];
  readonly holdsInitially: readonly boolean[];
  /** For each operation: the facts that it requires. */
  readonly requires: readonly (readonly number[])[];
  /**
   * For each operation: the facts in `requires` that `AppendChains` has derived, and that do not follow from its own
   * effects.
   */
  readonly derived: ReadonlyMap<number, readonly number[]>;
  /** For each operation: the facts that hold after it. */
  readonly leaves: readonly (readonly number[])[];
  /** For each operation: the locations that it may overwrite with a value that does not begin with the previous one. */
  readonly overwrites: readonly (readonly number[])[];
  /** For each operation: the locations that it depends on other than by requiring a fact. */
  readonly dependsOn: readonly (readonly number[])[];
  /**
   * For each operation: the fact that it establishes if it is a blind write (its only effect is one write), otherwise
   * `NONE`.
   */
  readonly blind: Int32Array;
  /**
   * For each operation: the location in which it always leaves garbage, if that is its only effect; otherwise `NONE`.
   */
  readonly garbageAt: Int32Array;
  /** For each location: whether any operation appends to it. */
  readonly hasAppends: readonly boolean[];
  readonly hasOthers: readonly boolean[];
  readonly isGarbage: (location: number, value: string) => boolean;
  /** The number of the fact. Undefined if no operation requires or writes this value. */
  readonly find: (location: number, value: string) => number | undefined;
}

/** Builds the index of facts. `effects` has the effects of each operation, by rank. */
export function factsOf(effects: readonly (readonly Effect[])[], initialValue: (location: string) => string): Facts {
  const values = new LocationValues();
  const requires = effects.map((list) =>
    list.filter((effect) => effect.kind === 'read').map((effect) => values.require(effect)),
  );
  const established = effects.map((list) => list.flatMap((effect) => values.establish(effect)));
  const initialAt = (location: number): string => initialValue(values.locations[location]!);
  const establishedBy = invert(established, values.count);
  const chains = new AppendChains(effects, { values, requires, establishedBy, initialValue: initialAt });
  chains.resolve();
  const locationsOf = (list: readonly Effect[], isIncluded: (effect: Effect) => boolean): readonly number[] =>
    list.some(isIncluded) ? list.filter(isIncluded).map((effect) => values.location(effect.location)) : EMPTY;
  return {
    count: values.count,
    locations: values.locations,
    locationOf: values.locationOf,
    valueOf: values.valueOf,
    requiredBy: invert(requires, values.count),
    establishedBy: values.valueOf.map((_, fact) => establishedBy[fact] ?? []),
    holdsInitially: values.valueOf.map((value, fact) => value === initialAt(values.locationOf[fact]!)),
    requires,
    derived: chains.derived,
    leaves: effects.map((list) =>
      list.some(isWrite) ? list.filter(isWrite).flatMap((effect) => values.establish(effect)) : EMPTY,
    ),
    overwrites: effects.map((list) =>
      locationsOf(list, (effect) => effect.kind === 'write' || effect.kind === 'other'),
    ),
    dependsOn: effects.map((list, rank) =>
      locationsOf(list, (effect) => effect.kind === 'other' || (effect.kind === 'append' && !chains.derived.has(rank))),
    ),
    blind: Int32Array.from(effects, (list, rank) =>
      list.length === 1 && list[0]!.kind === 'write' ? established[rank]![0]! : NONE,
    ),
    garbageAt: Int32Array.from(effects, (list, rank) =>
      list.length === 1 && !chains.derived.has(rank) ? (values.garbageLocation(list[0]!) ?? NONE) : NONE,
    ),
    hasAppends: values.hasAppends,
    hasOthers: values.hasOthers,
    isGarbage: (location, value) => values.isGarbage(location, value),
    find: (location, value) => values.find(location, value),
  };
}

const EMPTY: readonly number[] = [];

function isWrite(effect: Effect): boolean {
  return effect.kind === 'write';
}

function invert(factsByRank: readonly (readonly number[])[], count: number): number[][] {
  const ranks: number[][] = Array.from({ length: count }, () => []);
  factsByRank.forEach((facts, rank) => facts.forEach((fact) => ranks[fact]!.push(rank)));
  return ranks;
}

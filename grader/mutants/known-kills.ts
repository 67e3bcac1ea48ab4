import { findMutants } from './mutants';
import type { KnownKill } from './mutants-file';

export type { KnownKill };

/** Keyed by the mutant's id, `lab1/delete-does-nothing`. */
export type KnownKills = Readonly<Record<string, KnownKill>>;

/** The recorded kills of the zoo, in the order of its mutants. */
export function readKnownKills(): KnownKills {
  return Object.fromEntries(findMutants().flatMap(({ id, kill }) => (kill === undefined ? [] : [[id, kill]])));
}

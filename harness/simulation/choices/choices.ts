/**
 * The only source of random decisions in the simulation: delays, losses, which of two events comes first, when to
 * crash.
 *
 * Each choice is identified by its purpose, subject and ordinal, and not by its position in a stream of random numbers.
 * A seeded source computes the result from these three and the seed alone, so removing one fault from a run leaves
 * every other choice unchanged. This makes shrinking possible.
 */
export interface Choices {
  /**
   * Chooses an integer in [0, `bound`).
   *
   * @param purpose the kind of choice; see `purpose`
   * @param subject the id of the store, link or client that the choice concerns
   * @param ordinal the sequence number of the choice for this purpose and subject, such as a message number
   * @param bound an integer from 1 to 2^32
   */
  choose(purpose: Purpose, subject: number, ordinal: number, bound: number): number;
}

/** Names a kind of choice. Two purposes with the same name are equal. */
export interface Purpose {
  readonly name: string;
  /** A 32-bit hash of the name. */
  readonly key: number;
  /** Whether the choice is a latency. Then 0 means the minimal latency. */
  readonly isLatency: boolean;
}

/** Creates a purpose. Call it once per purpose, at module level: `const LOSS = purpose('network: is it lost')`. */
export function purpose(name: string): Purpose {
  return { name, key: hashName(name), isLatency: false };
}

/** Creates a purpose whose choices are latencies: `const SYNC = latencyPurpose('disk: sync latency')`. */
export function latencyPurpose(name: string): Purpose {
  return { name, key: hashName(name), isLatency: true };
}

function hashName(name: string): number {
  let key = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) key = Math.imul(key ^ name.charCodeAt(i), 0x01000193);
  return key;
}

/** An integer in [`min`, `max`], both inclusive. */
export function chooseBetween(
  choices: Choices,
  what: Purpose,
  subject: number,
  ordinal: number,
  min: number,
  max: number,
): number {
  return min + choices.choose(what, subject, ordinal, max - min + 1);
}

/**
 * Chooses a name with a probability that is proportional to its weight: `{ get: 3, put: 1 }`.
 *
 * @param weights integers. Their order is part of a run, so a name must not be a number: JavaScript would sort it first
 * @param below chooses an integer in [0, `bound`). It is called once
 */
export function chooseWeighted<Name extends string>(
  weights: Readonly<Record<Name, number>>,
  below: (bound: number) => number,
): Name {
  const names = Object.keys(weights) as Name[];
  let rest = below(names.reduce((total, name) => total + weights[name], 0));
  return names.find((name) => (rest -= weights[name]) < 0)!;
}

/** The same choices, except that all network and disk latencies are minimal. This makes failed runs easier to read. */
export function withMinimalLatency(choices: Choices): Choices {
  return {
    choose: (purpose, subject, ordinal, bound) =>
      purpose.isLatency ? 0 : choices.choose(purpose, subject, ordinal, bound),
  };
}

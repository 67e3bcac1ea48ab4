import type { Program, Values } from '#harness/exploration/transactions/program';

/** Two transactions that run at the same time. */
export interface ExploredPair {
  /** The sentence of the pair's case. */
  readonly title: string;
  readonly programs: readonly [Program, Program];
  /** The keys of each region. */
  readonly keys: readonly (readonly string[])[];
  /** The values of the keys before the transactions. */
  readonly before: Values;
}

/** Two keys in two regions. */
const TWO_KEYS: Pick<ExploredPair, 'keys' | 'before'> = { keys: [['x'], ['y']], before: { x: '5', y: '5' } };

const transfer: Program = {
  name: 'moves 1 from x to y',
  writes: ({ x, y }) => ({ x: String(Number(x) - 1), y: String(Number(y) + 1) }),
};

const readAll: Program = { name: 'reads all keys', writes: () => ({}) };

/**
 * Both transactions read and write the same keys. Only one may commit, unless the second has seen the writes of the
 * first.
 */
export const transfers: ExploredPair = {
  title: 'Two transfers between the same keys have snapshot isolation in every order',
  ...TWO_KEYS,
  programs: [transfer, transfer],
};

/** Each transaction writes a key that the other only reads, so write skew is possible. */
export const skewed: ExploredPair = {
  title: 'Two writers of different keys have snapshot isolation in every order',
  ...TWO_KEYS,
  programs: [
    { name: 'reads both keys and writes x', writes: ({ y }) => ({ x: `after ${y}` }) },
    { name: 'reads both keys and writes y', writes: ({ x }) => ({ y: `after ${x}` }) },
  ],
};

/**
 * One transaction writes all keys, while the other reads them. The second region has two keys, which are locked and
 * resolved together.
 */
export const readAndWrite: ExploredPair = {
  title: 'A reader and a writer of all keys have snapshot isolation in every order',
  keys: [['x'], ['y', 'z']],
  before: { x: '1', y: '1', z: '1' },
  programs: [{ name: 'writes 2 to all keys', writes: () => ({ x: '2', y: '2', z: '2' }) }, readAll],
};

/**
 * One transaction deletes x and creates z, while the other scans all keys. The scan must continue past the deleted key,
 * and must see the lock on z, although z's region has no other key.
 */
export const scanAndMove: ExploredPair = {
  title: 'A scan and the move of a value have snapshot isolation in every order',
  keys: [['x', 'y'], ['z']],
  before: { x: '1', y: '1', z: null },
  programs: [
    { name: 'deletes x and puts z', writes: () => ({ x: null, z: '1' }) },
    { ...readAll, name: 'scans all keys', scans: true },
  ],
};

export const PAIRS: readonly ExploredPair[] = [transfers, skewed, readAndWrite, scanAndMove];

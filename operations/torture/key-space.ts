/** The number of slots over which keys are spread, so that every region has some keys of each kind. */
const SLOTS = 256;

/**
 * A raw (non-transactional) key.
 * @param position its place in the key space, from 0 to 1
 */
export function rawKey(position: number, name: string): string {
  return `raw/${slot(position)}/${name}`;
}

/**
 * A transactional key.
 * @param position its place in the key space, from 0 to 1
 */
export function transactionKey(position: number, name: string): string {
  return `txn/${slot(position)}/${name}`;
}

function slot(position: number): string {
  return Math.floor(position * SLOTS)
    .toString(16)
    .padStart(2, '0');
}

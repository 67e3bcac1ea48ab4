/** The messages of two-phase commit. The tests rely on them, so do not change this file. */

export type Outcome = 'commit' | 'abort';

export type Message =
  /** The coordinator asks a participant for its vote. */
  | { type: 'prepare'; id: number }
  | { type: 'vote'; id: number; yes: boolean }
  /** The coordinator announces the outcome. */
  | { type: 'decision'; id: number; outcome: Outcome }
  /** A participant that has voted yes asks the coordinator for the outcome. */
  | { type: 'inquiry'; id: number };

/**
 * How long a node waits for a message before it acts without it.
 * @given
 */
export const TIMEOUT_MS = 50;

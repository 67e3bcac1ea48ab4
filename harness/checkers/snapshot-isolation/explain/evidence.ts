import type { Transaction } from '../transaction';

/**
 * The record of a transaction on a key: its lock, its committed version, the record of its rollback, or nothing.
 * `removed`: the transaction had locked the key, and the lock was removed.
 */
export type KeyState = 'nothing' | 'lock' | 'version' | 'rollback' | 'removed';

/** Facts about a run that are not in the history of its clients. They make an explanation more exact. */
export interface TransactionEvidence {
  /** The name that also appears in the values that the transaction wrote: `client 5, transaction 4`. */
  nameOf(transaction: Transaction): string;
  /**
   * The record that a request of `other` found on a key that `writer` wrote. Undefined if it is not certain, because
   * other requests were in flight.
   *
   * @param request whether `other` read the key or prewrote it
   */
  foundBy(other: Transaction, request: 'read' | 'prewrite', key: string, writer: Transaction): KeyState | undefined;
  /**
   * The transaction whose rollback removed the committed write of `writer`. Undefined if the write is stored, or if no
   * rollback can be the reason.
   */
  removedBy(writer: Transaction, key: string): Transaction | undefined;
}

/** The evidence to use if nothing but the history is known. */
export const NO_EVIDENCE: TransactionEvidence = {
  nameOf: ({ client, id }) => `client ${client}, transaction ${id}`,
  foundBy: () => undefined,
  removedBy: () => undefined,
};

import type { Transaction } from '../transaction';

/**
 * What a transaction has left on a key: its lock, its committed version, its rollback record, or nothing. `removed`
 * means that the transaction had locked the key, and the lock was removed.
 */
export type KeyState = 'nothing' | 'lock' | 'version' | 'rollback' | 'removed';

/** Facts about a run that are not in the history of its clients. They make an explanation more exact. */
export interface TransactionEvidence {
  /** The name that also appears in the values that the transaction wrote: `client 5, transaction 4`. */
  nameOf(transaction: Transaction): string;
  /**
   * What `writer` had left on a key when a request of `other` reached that key. Undefined if concurrent requests make
   * this uncertain.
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

/** How a transaction ended, as far as its client knows. */
export type CommitOutcome =
  /** All writes take effect at `commitTimestamp`, which is `undefined` for a read-only transaction. */
  | { readonly kind: 'committed'; readonly commitTimestamp: bigint | undefined }
  /** The transaction has no effect and never will. It is safe to retry. */
  | { readonly kind: 'aborted'; readonly reason: string }
  /** The deciding request got no answer, so the transaction may or may not have committed. */
  | { readonly kind: 'unknown' };

/** The transaction cannot commit. The message says why. */
export class Aborted extends Error {
  override readonly name = 'Aborted';
}

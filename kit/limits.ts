/** The maximum length of a client's key, in bytes. The empty key is valid. */
export const MAX_KEY_BYTES = 4096;

/**
 * The maximum length of a key in a transaction, in bytes. The encoded key and its 8-byte timestamp must fit into
 * `MAX_KEY_BYTES`. That leaves room for 454 encoded groups of 9 bytes: 453 with 8 bytes of the key, and a last one with
 * at most 7.
 */
export const MAX_TRANSACTION_KEY_BYTES = 3631;

/**
 * The maximum size of a batch that a region replicates: keys and values, in bytes. A batch travels between stores as
 * one message. A larger one could never be sent, and would block all log entries after it.
 */
export const MAX_BATCH_BYTES = 16 * 1024 * 1024;

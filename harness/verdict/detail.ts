/**
 * A **detail** is a mistake that changes no outcome and no value for a client. Only a few tests check each kind, so
 * that it costs few points, and does not end a run that would find a worse mistake. An unexpected refusal is never one.
 */
export type Detail =
  /** The texts and fields of an expected error that our client only prints; never its code, or the fields of a lock. */
  | 'fields of errors'
  /** In lab1, a response has the right code, but changes the storage's message or omits a field beside `error`. */
  | 'incomplete errors'
  /** Stored data that no request can see. */
  | 'garbage'
  /** A write that changes no stored byte, and follows no failed write. */
  | 'needless writes'
  /** A reader or an iterator that stays open. */
  | 'open handles'
  /** In lab3c, the balancer omits a move that would make the source and the target equally full. */
  | 'boundary of the tolerance'
  /** In lab5, a lease, a promise or the ignoring of requests is safe, but shorter or longer than the page allows. */
  | 'safe durations'
  /** In lab6a, keys tell their values apart, but are useless as the bounds of a scan. Most tests make no such scan. */
  | 'layout of keys'
  /** In lab6a, a result shares memory with an argument or with another result. Most tests use each result at once. */
  | 'shared results'
  /** In lab6c, a resolved timestamp is safe, but earlier than it could be. */
  | 'early resolved timestamps';

/** The details that a test does not check. */
export type Overlooked = readonly Detail[];

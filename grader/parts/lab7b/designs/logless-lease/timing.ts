/** All durations, in milliseconds. */

export const HEARTBEAT_MS = 100;

/** After a push, a follower helps no other server to become leader for so long. */
export const LOYALTY_MS = 800;

/** The leader relies on this loyalty for a shorter time, because clocks drift. */
export const LEASE_MS = 700;

/** A server that hears of no leader polls after this time, plus a random part of the spread. */
export const ELECTION_MS = 900;
export const ELECTION_SPREAD_MS = 600;

/** A leader that no majority answers for so long resigns, and thereby frees the followers that still hear it. */
export const RESIGN_MS = 1500;

export const CLIENT_RETRY_MS = 300;

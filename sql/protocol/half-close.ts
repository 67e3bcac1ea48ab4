/**
 * TCP shows the same end of the input for a client that is gone, and for one that has only stopped sending and waits
 * for its answer, as `nc -N` does. So the server must find out in another way whether a statement is still of use.
 */
import type { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';

export type CanPeerReceive = (socket: Socket) => Promise<boolean | undefined>;

/** The time until the first check, in milliseconds. Most connections have closed by then, and need none. */
const FIRST_CHECK_MS = 50;
const CHECK_MS = 1_000;

/**
 * If nobody can tell, a peer counts as gone after this many checks between which nothing was sent. A write to a peer
 * that is gone closes the socket by itself.
 */
const SILENT_CHECKS_MAX = 5;

/** Call it when the input has ended. Completes when the peer is gone, or the server has sent all its answers. */
export async function untilPeerIsGone(socket: Socket, canPeerReceive: CanPeerReceive | undefined): Promise<void> {
  let [sentBytes, silentChecks] = [socket.bytesWritten, 0];
  await setTimeout(FIRST_CHECK_MS, undefined, { ref: false });
  while (!socket.destroyed && !socket.writableFinished) {
    silentChecks = socket.bytesWritten === sentBytes ? silentChecks + 1 : 0;
    sentBytes = socket.bytesWritten;
    if (!((await canPeerReceive?.(socket)) ?? silentChecks <= SILENT_CHECKS_MAX)) return;
    await setTimeout(CHECK_MS, undefined, { ref: false });
  }
}

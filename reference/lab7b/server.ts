/**
 * A server of your replicated store. The protocol, the messages and the data on disk are your
 * design. Add files to this folder as you like.
 * @hint
 * One design is Raft: a leader orders all writes in a log, and each server applies the log to its
 * keys and to a table with the latest write of each client. Snapshots replace the start of the log.
 */
import type { Node, TypedMessage } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';

import { GroupCommitDisk, readStoredState } from './disk';
import type { Message } from './messages';
import { RaftReplica } from './replica';

/**
 * Starts a server: for the first time, or after a crash. The server then runs on its messages and
 * timers.
 *
 * Together, the servers and clients must be linearizable, must apply each operation exactly once,
 * must make progress while a majority of the servers is connected, and must keep their disks
 * bounded.
 *
 * @param node the ids, the network and the clock. Replace `TypedMessage` with the union of your own
 *   messages.
 * @param engine the server's disk, already open. After a crash, it has all synced writes; all
 *   memory is lost. If a call of the engine fails, leave the rejection unhandled: the server
 *   crashes, and is started again.
 * @returns completes when the server has read its disk and listens for messages. It does not wait
 *   for other servers.
 */
export async function startServer(node: Node<TypedMessage>, engine: Engine): Promise<void> {
  const server = node as Node<Message>;
  const replica = new RaftReplica(
    server,
    new GroupCommitDisk(engine),
    await readStoredState(engine),
  );
  server.onMessage((from, message) => replica.receive(from, message));
  server.onDescribe(() => replica.describe());
}

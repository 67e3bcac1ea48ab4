/**
 * Multi-Paxos with a stable leader (Lamport 2001; van Renesse and Altinbuken 2015). Any server can lead: it learns
 * the votes of a majority, proposes them again, and fills the gaps.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';

import { RecordDisk, readRecords } from './disk';
import type { Message } from './messages';
import { PaxosReplica } from './replica';

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const replica = new PaxosReplica(node, new RecordDisk(engine), await readRecords(engine));
  node.onMessage((from, message) => replica.receive(from, message));
  node.onDescribe(() => replica.describe());
}

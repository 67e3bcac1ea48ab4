/**
 * CASPaxos (Rystsov 2018): no leader, no log and no snapshots. Each key is a register. Any server changes it in two
 * phases: it reads the register from a majority that promises its ballot, and writes the new register to a majority.
 */
import { bytesOf, textOf } from '#kit/bytes';
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';

import { PaxosAcceptor, readSlots } from './acceptor';
import type { Message, Send } from './messages';
import { PaxosProposer } from './proposer';

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const incarnation = await nextIncarnation(engine);
  const send: Send = (to, message) => (to === node.id ? receive(to, message) : node.send(to, message));
  const acceptor = new PaxosAcceptor(engine, await readSlots(engine), send);
  const proposer = new PaxosProposer(node, incarnation, send, (key) => acceptor.promisedFor(key));

  function receive(from: number, message: Message): void {
    if (message.type === 'request')
      proposer.submit({ client: from, sequence: message.sequence, operation: message.operation });
    else if (message.type === 'prepare' || message.type === 'accept') acceptor.receive(from, message);
    else if (message.type !== 'reply') proposer.receive(from, message);
  }

  node.onMessage(receive);
  node.onDescribe(() => ({ incarnation, busyKeys: proposer.busyKeys }));
}

/** Counts the starts of this server on its disk. */
async function nextIncarnation(engine: Engine): Promise<number> {
  const [cf, key] = ['raft', bytesOf('incarnation')];
  const view = engine.snapshot();
  const stored = await view.get(cf, key).finally(() => view.close());
  const incarnation = stored === undefined ? 1 : Number(textOf(stored)) + 1;
  await engine.write([{ type: 'put', cf, key, value: bytesOf(String(incarnation)) }], { sync: true });
  return incarnation;
}

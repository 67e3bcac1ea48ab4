/**
 * A round of ReadIndex needs answers from only a majority. So while reads follow each other, the leader asks only the
 * members that have confirmed the previous round, which are the fastest. With three replicas, that halves the messages
 * of a read. Egalitarian Paxos calls this **thrifty**.
 *
 * It is safe because it only drops or delays messages, as the network may. Raft still counts the answers.
 *
 * At each tick, the other members get the heartbeats of the round in flight, and the next round goes to all members. So
 * a member that falls silent delays reads only until the next tick, and every member keeps hearing from its leader.
 */
import { cover } from '#cluster/coverage';
import { override } from '#cluster/production/override';
import type { Peer, PeerDriver } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import { EMPTY_BYTES } from '#kit/bytes';
import { hasContext } from '#kit/raft/context';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

export function withThriftyRounds(inner: StorePolicies): StorePolicies {
  return override(inner, { driver: thriftyDriver });
}

function thriftyDriver(peer: Peer, driver: PeerDriver): Partial<PeerDriver> {
  /** The context of the latest round. */
  let context = EMPTY_BYTES;
  /** The members that get the latest round; `undefined` if all do. */
  let asked: ReadonlySet<number> | undefined;
  /** The members that have answered the latest round before it was confirmed. */
  let answered = new Set<number>();
  /** Its heartbeats for the members that were not asked. */
  let withheld: RaftMessage[] = [];
  let hasTicked = true;
  const isRoundInFlight = (): boolean => peer.inspect().reads.confirming.length > 0;

  function beginRound(next: Uint8Array): void {
    context = next;
    asked = hasTicked ? undefined : answered;
    answered = new Set();
    withheld = [];
    hasTicked = false;
  }

  return {
    send(envelope) {
      const { message, early } = envelope;
      // The periodic heartbeats can have a round's context too, but they are not early.
      if (!early || message?.msgType !== MessageType.MsgHeartbeat || !message.context) return driver.send(envelope);
      if (!hasContext(message, context)) beginRound(message.context);
      if (asked === undefined || asked.has(message.to)) return driver.send(envelope);
      cover('a round of ReadIndex asked only a majority');
      withheld.push(envelope);
    },
    receive(envelope) {
      const { message } = envelope;
      const isAnswer = message?.msgType === MessageType.MsgHeartbeatResponse && hasContext(message, context);
      if (isAnswer && isRoundInFlight()) answered.add(message.from);
      driver.receive(envelope);
    },
    tick() {
      hasTicked = true;
      if (isRoundInFlight()) for (const envelope of withheld.splice(0)) driver.send(envelope);
      driver.tick();
    },
  };
}

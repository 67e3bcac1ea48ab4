import { cover } from '#cluster/coverage';
import { EARLY, isTermDurable, type SendingPeer, withDurableCommit } from '#cluster/production/early-messages';
import { override } from '#cluster/production/override';
import type { StorePolicies } from '#cluster/store/policies';
import type { StoreParts } from '#cluster/store/store';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

/**
 * If one round of the store's loop takes more ticks than this, the disk counts as stuck. The store then stops sending
 * heartbeats ahead of its disk writes, so that other stores elect new leaders.
 */
const ROUND_TICKS_MAX = 60;

/**
 * A round of the store's loop can take longer than an election timeout, on a busy machine or with large values. Copies
 * of the heartbeats and of their responses then bypass the loop, so that the leader keeps its term.
 */
export function withExpeditedHeartbeats({ loop, config }: StoreParts, inner: StorePolicies): StorePolicies {
  /** The ticks since the current round began. */
  let roundTicks = 0;
  const isRoundLong = (): boolean =>
    loop.isRunning && roundTicks >= config.heartbeatTicks && roundTicks <= ROUND_TICKS_MAX;
  return override(inner, {
    rounds: {
      prepare() {
        roundTicks = 0;
        return inner.rounds.prepare();
      },
    },
    ticks: {
      next() {
        roundTicks++;
        if (loop.isRunning && roundTicks > ROUND_TICKS_MAX) cover('a disk counted as stuck');
        return inner.ticks.next();
      },
      tick(peer) {
        inner.ticks.tick(peer);
        if (isRoundLong()) sendExpeditedHeartbeats(peer);
      },
    },
    driver: (peer, driver) => ({
      receive(envelope) {
        driver.receive(envelope);
        if (isRoundLong()) sendExpeditedResponse(peer, envelope);
      },
    }),
  });
}

/** Sends copies of the heartbeats of the last tick. The originals are sent with a later ready. */
export function sendExpeditedHeartbeats(peer: SendingPeer): void {
  const { role, heartbeatElapsed, members, messages, log } = peer.raft.inspect();
  if (role !== 'leader' || heartbeatElapsed !== 0 || !isTermDurable(peer)) return;
  for (const member of members) {
    const heartbeat = messages.findLast(({ msgType, to }) => msgType === MessageType.MsgHeartbeat && to === member);
    if (heartbeat === undefined) continue;
    cover('a heartbeat did not wait for the disk');
    peer.outbox.send(withDurableCommit(heartbeat, log.stable));
  }
}

/** Sends a copy of the response, if the message that the peer has just handled was a heartbeat. */
function sendExpeditedResponse(peer: SendingPeer, { message }: RaftMessage): void {
  if (message?.msgType !== MessageType.MsgHeartbeat || !isTermDurable(peer)) return;
  const response = peer.raft.inspect().messages.at(-1);
  if (response?.msgType !== MessageType.MsgHeartbeatResponse || response.to !== message.from) return;
  cover('a heartbeat response did not wait for the disk');
  peer.outbox.sendEnvelope(response, EARLY);
}

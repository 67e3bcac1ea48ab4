import { override } from '#cluster/production/override';
import type { StorePolicies } from '#cluster/store/policies';
import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

/**
 * Makes a store without PreVote answer pre-votes, without any code of lab5a. Its cluster can have stores with PreVote,
 * for example while the machines restart with another `--raft`. If such a store has the longest log, only it can become
 * leader, and it does not campaign without these answers.
 */
export function withPreVoteAnswers(inner: StorePolicies): StorePolicies {
  return override(inner, {
    driver: ({ raft, outbox }, driver) => ({
      receive(envelope) {
        if (envelope.message?.msgType !== MessageType.MsgPreVote) return driver.receive(envelope);
        const { from, term, index, logTerm, context } = envelope.message;
        const { config, leader, electionElapsed, persisted } = raft.inspect();
        if (leader !== 0 && electionElapsed < config.electionTicks) return;
        const own = raft.lastEntry();
        const agrees = term > persisted.term && (logTerm - own.logTerm || index - own.index) >= 0;
        const response = { from: config.id, term: agrees ? term : persisted.term, reject: !agrees, context };
        outbox.send(makeMessage(MessageType.MsgPreVoteResp, from, response));
      },
    }),
  });
}

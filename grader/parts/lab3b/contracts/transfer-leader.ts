import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { hasPeer } from '#kit/store/region';
import { AdminCmdType } from '#kit/wire/raft-command';
import type * as TransferLeader from '#labs/lab3b/transfer-leader';

import { Proposing } from './proposing';

const ANSWERS_STRANGER: Clause = {
  broken: 'gave no valid answer to a transfer command with an unknown target',
  hint: 'What identifies a peer? Which answer does the sender need if the region has no such peer?',
};
const KEEPS_LEADERSHIP: Clause = {
  broken: "started a transfer to a peer other than the command's target",
  hint: 'The region does not have the named peer. What identifies a peer: its id or its store?',
};
const ANSWERS_SUCCESS: Clause = {
  broken: 'did not answer a valid transfer command with success at once',
  hint: 'A transfer does not go through the log. Who answers the callback then, and what does success mean here?',
};
const STARTS_TRANSFER: Clause = {
  broken: "did not start exactly one transfer to the command's target",
  hint: 'How does Raft learn that it should hand over the leadership, and by which id does it know the other peer?',
};
const RESPONDS: Clause = {
  broken: 'answered without a TransferLeader response',
  hint: 'Which field tells the sender the type of an admin response?',
};
const HAS_BODY: Clause = {
  broken: 'answered without the field `transferLeader` in its admin response',
  hint: 'An admin response has its type, and a field for that type. What does that field hold if there is no result?',
};

export const TRANSFER_LEADER: Contracts<typeof TransferLeader> = {
  transferLeader(call, peer, command, callback) {
    const target = command.adminRequest?.transferLeader?.peer;
    if (target === undefined) return;
    const isKnown = hasPeer(peer.region, target.id);
    const done = new Proposing(call, peer, command, callback);
    call.onReturn(() => {
      if (!isKnown) {
        // A solution may pass the command to Raft, which ignores it.
        done.expectAnswer(ANSWERS_STRANGER, done.answers[0] === 'success' ? 'success' : 'adminRefused');
        return call.expect(KEEPS_LEADERSHIP, {
          'other transfer targets': [[], done.transfers.filter((id) => id !== target.id)],
        });
      }
      done.expectAnswer(ANSWERS_SUCCESS, 'success');
      // A transfer to the leader itself has no effect, so it needs no call.
      if (target.id !== peer.self.id || done.transfers.length > 0)
        call.expect(STARTS_TRANSFER, { 'transfer targets': [[target.id], done.transfers] });
      const { cmdType, transferLeader } = done.response?.adminResponse ?? {};
      call.expect(cmdType === AdminCmdType.TransferLeader ? HAS_BODY : RESPONDS, {
        cmdType: ['TransferLeader', AdminCmdType[cmdType!]],
        transferLeader: [{}, transferLeader && {}],
      });
    });
  },
};

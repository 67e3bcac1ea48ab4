/** A clause for the contracts of lab5, whose functions set the context of messages that an earlier part has added. */
import type { Call, Clause } from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import { messageName } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';

import { mustStay } from './node-among-fakes';

const KEEPS_CONTEXTS: Clause = {
  broken: 'changed the context of a message that was already waiting to be sent',
  hint: '`state.messages` can still hold messages of earlier events. How can you tell the new messages from those?',
};

/** Call it before the function runs. */
export function watchQueuedContexts(call: Call, state: RaftState): void {
  if (!call.affords(state.messages.length)) return;
  const contexts = state.messages.map(({ context }) => context);
  call.onReturn(() => {
    for (const [i, message] of state.messages.slice(0, contexts.length).entries()) {
      const isKept = message.context === contexts[i] || equalValues(message.context, contexts[i]);
      if (isKept || !mustStay(message)) continue;
      const label = `context of the ${messageName(message.msgType)} to ${message.to}`;
      return call.expect(KEEPS_CONTEXTS, { [label]: [contexts[i], message.context] });
    }
  });
}

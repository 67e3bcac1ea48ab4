/**
 * The design of a replicator is free, so only its calls of the host have rules. The host checks each of them, and
 * throws if the call breaks one. The contract adds the line that has made this call.
 */
import type { Call, Clause, Contracts, Effect } from '#grader/diagnosis/contracts/contract';
import { nameEntries } from '#grader/diagnosis/contracts/show';
import { showEntries } from '#grader/parts/scenarios/raft/log-facts';
import type { Property } from '#harness/verdict/property';
import { RunFailed } from '#harness/verdict/verdict';
import { describeMessage } from '#kit/raft/message';
import type * as Replicator from '#labs/lab5d/replicator';

/** The clause for each property that the host checks during a call. */
const CLAUSES: Partial<Record<Property, Clause>> = {
  'persisted before sent': {
    broken: 'led to a call of `send` before the disk had the state that the message promises',
    hint: 'What does this message promise, and which call of `persist` has written that? Has that call completed?',
  },
  'commit index of a message': {
    broken: 'led to a call of `send` with a commit index that a majority of the disks did not have',
    hint: 'Which copies of an entry does Raft count? Are all of them on a disk at the moment of this call?',
  },
  'committed before applied': {
    broken: 'led to a call of `apply` with an entry that a majority of the disks did not have',
    hint: 'Which copies of an entry does Raft count? Are all of them on a disk at the moment of this call?',
  },
  'order of applying': {
    broken: 'led to a call of `apply` that skips or repeats an entry',
    hint: 'Does each committed entry of each `Ready` reach `apply` exactly once, and before all later entries?',
  },
  'memory for commands': {
    broken: 'led to a call of `propose` with more commands than there was room for',
    hint: 'How many commands are pending at the moment of this call, and how many may be?',
  },
};

/** The latest call of `wake` of each replicator. All its work follows from such calls. */
const latestWakes = new WeakMap<object, Call>();

const REPLICATOR: Contracts<typeof Replicator> = {
  Replicator: {
    construct(call, host) {
      let replicator: object | undefined;
      call.onReturn((result) => (replicator = result));
      const blameIfRefused = (effect: Effect, describe: () => string): void =>
        effect.onThrow((error) => {
          const clause = RunFailed.is(error) ? CLAUSES[error.failure.property as Property] : undefined;
          const wake = replicator && latestWakes.get(replicator);
          if (clause === undefined || wake === undefined) return;
          wake.given(describe);
          wake.check(false, clause, () => ({}), effect);
        });
      const watched = call.standIn(host, {
        send: (effect, message) => blameIfRefused(effect, () => `It sent "${describeMessage(message)}".`),
        apply: (effect, entries) => blameIfRefused(effect, () => `It applied ${nameEntries(entries, showEntries)}.`),
        propose: (effect, count) => blameIfRefused(effect, () => `It proposed up to ${count} commands.`),
      });
      call.replaceArgument(host, watched);
    },

    wake(call) {
      latestWakes.set(call.self as object, call);
    },
  },
};

export const contracts: Readonly<Record<string, object>> = { 'replicator.ts': REPLICATOR };

import type { DurableLogs } from '#harness/checkers/raft/durable-log';
import { CommittedByMajority } from '#harness/checkers/raft/invariants/committed-by-majority';
import { ElectedByMajority } from '#harness/checkers/raft/invariants/elected-by-majority';
import { ElectionSafety } from '#harness/checkers/raft/invariants/election-safety';
import { EntryOrigin } from '#harness/checkers/raft/invariants/entry-origin';
import { LeaderAppendOnly } from '#harness/checkers/raft/invariants/leader-append-only';
import { LeaderCompleteness } from '#harness/checkers/raft/invariants/leader-completeness';
import { LogMatching } from '#harness/checkers/raft/invariants/log-matching';
import { Monotonic } from '#harness/checkers/raft/invariants/monotonic';
import { OneVote } from '#harness/checkers/raft/invariants/one-vote';
import { StateMachineSafety } from '#harness/checkers/raft/invariants/state-machine-safety';
import { UpToDateCandidate } from '#harness/checkers/raft/invariants/up-to-date-candidate';
import type { ActorOfNode, RaftInvariant } from '#harness/checkers/raft/raft-invariant';

/**
 * Creates the invariants for one run: the properties of Raft (Ongaro & Ousterhout 2014, figure 3), and the rules of
 * figure 2 that imply them. The rules are checked first, because a broken rule is the bug and a broken property only
 * its consequence. The invariants of messages and readies are in `invariants/persisted-before-sent` and
 * `invariants/ready-order`.
 */
export function raftInvariants(durable: DurableLogs, actorOf?: ActorOfNode): readonly RaftInvariant[] {
  return [
    new Monotonic(durable, actorOf),
    new OneVote(actorOf),
    new UpToDateCandidate(actorOf),
    new ElectedByMajority(durable, actorOf),
    new ElectionSafety(actorOf),
    new LeaderAppendOnly(actorOf),
    new EntryOrigin(durable, actorOf),
    new LogMatching(actorOf),
    new CommittedByMajority(durable, actorOf),
    new LeaderCompleteness(durable, actorOf),
    new StateMachineSafety(durable, actorOf),
  ];
}

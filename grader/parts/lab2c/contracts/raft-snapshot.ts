import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { watchRecognition } from '#grader/parts/lab2a/contracts/heartbeats';
import { describeProgress } from '#grader/parts/lab2a/contracts/leading';
import { expectReset } from '#grader/parts/lab2a/contracts/log';
import { describeMarks, knownTerm } from '#grader/parts/scenarios/raft/log-facts';
import {
  type Before,
  type Part,
  describeNode,
  expectSent,
  isLeading,
  onNode,
  otherMembers,
} from '#grader/parts/lab2a/contracts/node-call';
import { expectSnapshot, showSnapshot } from '#grader/parts/lab2a/contracts/ready';
import { ROLE_CHANGE } from '#grader/parts/lab2a/contracts/roles';
import { equalValues } from '#harness/checkers/difference';
import { ascending } from '#kit/raft/conf-state';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import type * as RaftSnapshot from '#labs/lab2c/raft-snapshot';

const SENDS_WHEN_NEEDED: Clause = {
  broken: 'did not send a snapshot to exactly the followers that need one',
  hint: 'Which followers cannot get an append? Is anything already in flight to them?',
  exam: {
    rule: 'A follower gets a snapshot if its next entry was discarded, and no snapshot is in flight to it.',
    harm: 'Without one, it never catches up. A needless one copies the whole region, and overloads disk and network.',
  },
};
const DESCRIBES_SNAPSHOT: Clause = {
  broken: 'sent a snapshot with the wrong contents',
  hint: 'The host adds the data of its state machine. Which entry and which members do those data belong to?',
};
const COUNTS_AS_PROBE: Clause = {
  broken: 'left wrong values in `progress`',
  hint: 'Whose `Progress` changes? Which values make lab2a wait for the response, and retry if the snapshot is lost?',
};
const TAKES_MEMBERS: Clause = {
  broken: "did not set `state.members` to the snapshot's members in ascending order",
  hint: 'The entries that changed the members were discarded. How does this node learn of those changes?',
};
const SORTS_MEMBERS: Clause = {
  broken: 'did not put `state.members` in ascending order',
  hint: 'Does a snapshot promise any order of its members? In which order does your code put the ids 2 and 10?',
};
const KEEPS_FOR_HOST: Clause = {
  broken: 'did not keep the snapshot in `pendingSnapshot` for the next ready',
  hint: 'Raft does not touch the disk. How do the data get there, even if an older snapshot is still waiting?',
};
const RESTORES_IF_LACKING: Clause = {
  broken: 'decided wrongly whether the snapshot must replace the log',
  hint:
    'Does this node already have every entry that the snapshot covers? How can you tell, even for discarded ' +
    'entries?',
  exam: {
    rule: 'A snapshot replaces the log only if it is beyond the commit index, and the log lacks its last entry.',
    harm:
      'A needless restore drops acknowledged entries, or moves the data back. Without a needed one, the node never ' +
      'catches up.',
    question: 'Does the snapshot replace the log?',
  },
};
const COMMITS_SNAPSHOT: Clause = {
  broken: 'left a wrong value in the commit index',
  hint: 'What does a snapshot prove about the entries up to its index, and what if it arrives late?',
};
const ANSWERS_SNAPSHOT: Clause = {
  broken: "did not send exactly one response, with `reject: false` and the node's commit index",
  hint: "The leader always waits for this response. Which entries of this log are certain to match the leader's log?",
};

const RESTORING: readonly Part[] = ['entries', 'commit', 'stable', 'applied', 'members'];

export const RAFT_SNAPSHOT: Contracts<typeof RaftSnapshot> = {
  sendSnapshots(call, state) {
    if (!isLeading(state)) return;
    const { log } = state;
    const behind = otherMembers(state).filter((id) => state.progress.get(id)!.next <= log.snapshotIndex);
    const got = (before: Before, follower = behind[0]): string =>
      `${describeMarks(before.log)} It had applied ${before.log.applied}.` +
      (follower === undefined ? '' : ` ${describeProgress(before, follower)}`);
    onNode(call, state, {
      got,
      changes: ['messages', 'window'],
      ensure(before, sent) {
        const isSent = (id: number): boolean => sent.some(({ to }) => to === id);
        const receivers = behind.filter((id) => {
          const { probing, inflight, active } = before.progress.get(id)!;
          if (!active && !isSent(id)) return false;
          // The leader may wait for appends in flight. A probe that ends at the applied index may be a snapshot.
          return inflight.length === 0 || (isSent(id) && !(probing && inflight[0] === log.applied));
        });
        const showFollower = (id?: number): void =>
          call.given(() => `${describeNode(state.config.id, before)} ${got(before, id)}`);
        showFollower(otherMembers(state).find((id) => receivers.includes(id) !== isSent(id)));
        expectSent(call, SENDS_WHEN_NEEDED, sent, MessageType.MsgSnapshot, receivers);
        for (const message of sent) expectMetadata(call, state, message);
        for (const id of otherMembers(state)) {
          showFollower(id);
          expectRecord(call, state, before, id, isSent(id));
        }
      },
    });
  },

  handleSnapshot(call, state, { from, term: senderTerm, snapshot }) {
    if (state.role === 'leader' || senderTerm !== state.term || snapshot?.metadata === undefined) return;
    if (snapshot.metadata.confState?.nodes.includes(state.config.id) === false) return;
    const { log } = state;
    const { index, term } = snapshot.metadata;
    const ownTerm = knownTerm(log, index);
    const restores = index > log.committed && ownTerm !== term;
    const expectRecognition = watchRecognition(call, state, from);
    onNode(call, state, {
      got: (before) =>
        `It got a snapshot ${showSnapshot(snapshot)}. ${describeMarks(before.log)} It had committed ` +
        `${before.log.committed}${ownTerm === undefined ? '' : `, and knew the entry ${index}@${ownTerm}`}.`,
      changes: [...ROLE_CHANGE, 'commit', 'messages', ...(restores ? RESTORING : [])],
      ensure(before, sent) {
        expectRecognition(before);
        const hasNewSnapshot = ![undefined, before.pendingSnapshot].includes(state.pendingSnapshot);
        const isReplaced = log.snapshotIndex !== before.log.snapshotIndex || hasNewSnapshot;
        call.expect(RESTORES_IF_LACKING, { 'log replaced': [restores, isReplaced] });
        if (restores) expectRestored(call, state, before, snapshot);
        else expectSnapshot(call, KEEPS_FOR_HOST, 'pendingSnapshot', before.pendingSnapshot, state.pendingSnapshot);
        const committed = Math.max(before.log.committed, index);
        call.expect(COMMITS_SNAPSHOT, { committed: [committed, log.committed] });
        expectSent(call, ANSWERS_SNAPSHOT, sent, MessageType.MsgAppendResponse, [from]);
        const acknowledged = sent[0]?.index === index ? index : committed;
        call.expect(ANSWERS_SNAPSHOT, { reject: [false, sent[0]?.reject], index: [acknowledged, sent[0]?.index] });
      },
    });
  },

  restore(call, state, snapshot) {
    // Nothing is promised for a stale snapshot. The contract of `handleSnapshot` reports that.
    if (snapshot.metadata === undefined || snapshot.metadata.index <= state.log.committed) return;
    onNode(call, state, {
      got: () => `It got a snapshot ${showSnapshot(snapshot)}.`,
      // `handleSnapshot` changes the role and the timer in any case.
      changes: [...RESTORING, 'role', 'timer'],
      ensure: (before) => expectRestored(call, state, before, snapshot),
    });
  },
};

function expectMetadata(call: Call, { log, members }: RaftState, { snapshot }: Message): void {
  const metadata = snapshot?.metadata;
  call.expect(DESCRIBES_SNAPSHOT, {
    index: [log.applied, metadata?.index],
    term: [knownTerm(log, log.applied), metadata?.term],
    members: [ascending(members), metadata?.confState && ascending(metadata.confState.nodes)],
    'bytes of data': [0, snapshot?.data?.length],
  });
}

function expectRecord(call: Call, state: RaftState, before: Before, id: number, isSent: boolean): void {
  const [old, { next, probing, inflight }] = [before.progress.get(id)!, state.progress.get(id)!];
  call.expect(COUNTS_AS_PROBE, {
    probing: [isSent || old.probing, probing],
    inflight: [isSent ? [state.log.applied] : old.inflight, inflight],
    // Any `next` will do with which the follower still needs a snapshot.
    next: [isSent && next > old.match && next <= state.log.snapshotIndex ? next : old.next, next],
  });
}

function expectRestored(call: Call, state: RaftState, before: Before, snapshot: Snapshot): void {
  const metadata = snapshot.metadata!;
  expectReset(call, state.log, before.log, metadata.index, metadata.term);
  const members = ascending(metadata.confState?.nodes ?? []);
  const hasAll = Array.isArray(state.members) && equalValues(members, ascending(state.members));
  call.expect(hasAll ? SORTS_MEMBERS : TAKES_MEMBERS, { members: [members, state.members, before.members] });
  expectSnapshot(call, KEEPS_FOR_HOST, 'pendingSnapshot', snapshot, state.pendingSnapshot);
}

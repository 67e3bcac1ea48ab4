/** The contracts of the functions in `election.ts` that send and handle heartbeats. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import { showList } from '#grader/diagnosis/contracts/values';
import { quantity } from '#kit/quantity';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type * as Election from '#labs/lab2a/election';
import { describeMarks, requiresUnlessTolerated } from '#grader/parts/scenarios/raft/log-facts';

import {
  type Before,
  describeReceived,
  expectSent,
  hasValidMembers,
  isLeading,
  isMajority,
  onNode,
  otherMembers,
} from './node-call';
import { ROLE_CHANGE, expectFollower, watchTimer } from './roles';

const CHECKS_QUORUM: Clause = {
  broken: 'decided wrongly whether the leader must step down at this tick',
  hint: 'When is a quorum check due? Which members count in it, and how many are needed?',
  exam: {
    rule:
      'At a quorum check, a leader steps down unless it forms a majority with its active followers. Between two ' +
      'checks, a tick does not make it step down.',
    harm:
      'If a cut-off leader stays, its clients wait in vain. If a healthy one steps down, they wait for a needless ' +
      'election.',
    question: 'Which role does the node have afterwards?',
  },
};
const COUNTS_TO_CHECK: Clause = {
  courseRule: 'quorumPeriods',
  broken: 'left a wrong value in `electionElapsed`, which counts the ticks between quorum checks',
  hint: 'How many ticks lie between two checks, and what happens to the counter at a check?',
};
const CLEARS_ACTIVE: Clause = {
  broken: "did not reset each follower's `active` to false at a quorum check",
  hint: 'Which responses may count for the next check?',
  exam: {
    rule: 'Each quorum check counts only the responses since the previous one.',
    harm: 'A leader that is cut off stays forever, and its clients wait in vain.',
  },
};
const SENDS_HEARTBEATS: Clause = {
  broken: 'did not send exactly one heartbeat to each of the other members',
  hint: 'When are heartbeats due, and who would start an election without one?',
};
const COUNTS_TO_HEARTBEAT: Clause = {
  broken: 'left a wrong number of ticks in `heartbeatElapsed`',
  hint: 'How many ticks lie between two heartbeats, and what happens to the counter when they are sent?',
};
const SAFE_COMMIT: Clause = {
  broken: 'sent a heartbeat with the wrong commit index',
  hint: "The follower cannot check this number. Which committed entries are known to be the same as the leader's?",
  exam: {
    rule:
      'A heartbeat proves no match, so it carries the smaller of the leader’s commit index and the follower’s ' +
      '`match`.',
  },
};
const LEADS: Clause = {
  broken: 'called `broadcastHeartbeat` before every follower was in `progress`',
  hint: 'At which moment does `progress` have what the heartbeats need?',
};
const FOLLOWS_COMMIT: Clause = {
  broken: 'left a wrong value in the commit index',
  hint: "What does a heartbeat's `commit` allow, and what if the heartbeat is an old one?",
  exam: notes.COMMIT_BOUNDS,
};
const ANSWERS_HEARTBEAT: Clause = {
  broken: 'did not send exactly one heartbeat response to the leader',
  hint: 'How does the leader learn that this follower is alive?',
};
const MARKS_ACTIVE: Clause = {
  broken: "left a wrong value in a follower's `active`",
  hint: 'What does any response, even a rejection, prove for the next quorum check?',
};

/** Call it before the function runs. The result checks that the node follows `leader`, and has restarted its timer. */
export function watchRecognition(call: Call, state: RaftState, leader: number): (before: Before) => void {
  const expectRestart = watchTimer(call, state, state.role === 'leader' ? undefined : 'timeout');
  return (before) => {
    expectFollower(call, state, before, before.term, leader);
    expectRestart();
  };
}

/** Each follower got one heartbeat, with the commit index from before or after the call, as far as that is safe. */
export function expectHeartbeats(
  call: Call,
  state: RaftState,
  before: Before,
  sent: readonly Message[],
  label?: string,
): void {
  expectSent(call, SENDS_HEARTBEATS, sent, MessageType.MsgHeartbeat, otherMembers(state), label);
  for (const { to, commit } of sent) {
    const match = before.progress.get(to)?.match ?? 0;
    const safe = Math.min(match, state.log.committed);
    call.check(commit === safe || commit === Math.min(match, before.log.committed), SAFE_COMMIT, () => ({
      [`commit for ${to} (match ${match})`]: [safe, commit],
    }));
  }
}

export function expectActive(call: Call, state: RaftState, before: Before, sender: number): void {
  if (!state.config.checkQuorum) return;
  for (const [id, { active }] of before.progress) {
    const [expected, yours] = [active || id === sender, state.progress.get(id)?.active];
    if (id !== state.config.id)
      call.check(yours === expected, MARKS_ACTIVE, () => ({ [`active of ${id}`]: [expected, yours] }));
  }
}

export const HEARTBEATS: Contracts<typeof Election> = {
  recognizeLeader(call, state, leader) {
    if (state.role === 'leader') return;
    const ensure = watchRecognition(call, state, leader);
    onNode(call, state, { got: () => `It got leader ${leader}.`, changes: ROLE_CHANGE, ensure });
  },

  tickHeartbeat(call, state) {
    if (!isLeading(state)) return;
    const { id, checkQuorum, electionTicks, heartbeatTicks } = state.config;
    const [sinceCheck, sinceHeartbeat] = [state.electionElapsed + 1, state.heartbeatElapsed + 1];
    const [isCheckDue, isHeartbeatDue] = [checkQuorum && sinceCheck >= electionTicks, sinceHeartbeat >= heartbeatTicks];
    call.requires(!isCheckDue || hasValidMembers(state));
    const heard = otherMembers(state).filter((member) => state.progress.get(member)!.active);
    const stepsDown = isCheckDue && !isMajority(state.members, (member) => member === id || heard.includes(member));
    const expectStepDown = stepsDown ? watchRecognition(call, state, 0) : undefined;
    onNode(call, state, {
      got: ({ members }) =>
        `This was tick ${sinceHeartbeat} of a heartbeat interval of ${heartbeatTicks}` +
        (checkQuorum
          ? `, and tick ${sinceCheck} of the ${electionTicks} between two quorum checks. ` +
            `Of ${quantity(members.length, 'member')}, these followers were active: ${showList(heard)}.`
          : '. `checkQuorum` is off.'),
      changes: [
        ...(stepsDown ? ROLE_CHANGE : (['timer', 'heartbeat'] as const)),
        ...(isCheckDue ? (['active'] as const) : []),
        ...(isHeartbeatDue ? (['messages'] as const) : []),
      ],
      ensure(before, sent) {
        call.expect(CHECKS_QUORUM, { role: [stepsDown ? 'follower' : 'leader', state.role] });
        if (expectStepDown) return expectStepDown(before);
        if (checkQuorum)
          call.expect(COUNTS_TO_CHECK, { electionElapsed: [isCheckDue ? 0 : sinceCheck, state.electionElapsed] });
        if (isCheckDue)
          call.expect(CLEARS_ACTIVE, {
            'active followers': [[], otherMembers(state).filter((member) => state.progress.get(member)?.active)],
          });
        if (isHeartbeatDue) expectHeartbeats(call, state, before, sent);
        const ticks = isHeartbeatDue ? 0 : sinceHeartbeat;
        call.expect(COUNTS_TO_HEARTBEAT, { heartbeatElapsed: [ticks, state.heartbeatElapsed] });
      },
    });
  },

  broadcastHeartbeat(call, state) {
    const values = () => ({ 'ids in progress': [state.members, [...state.progress.keys()]] as const });
    if (!requiresUnlessTolerated(call, isLeading(state), LEADS, values)) return;
    onNode(call, state, {
      got: ({ log }) => `Its commit index was ${log.committed}.`,
      changes: ['messages', 'heartbeat'],
      ensure(before, sent) {
        expectHeartbeats(call, state, before, sent);
        call.expect(COUNTS_TO_HEARTBEAT, { heartbeatElapsed: [0, state.heartbeatElapsed] });
      },
    });
  },

  handleHeartbeat(call, state, message) {
    if (state.role === 'leader' || message.term !== state.term) return;
    const expectRecognition = watchRecognition(call, state, message.from);
    onNode(call, state, {
      got: ({ log }) => `${describeReceived(message)} ${describeMarks(log)}`,
      changes: [...ROLE_CHANGE, 'commit', 'messages'],
      ensure(before, sent) {
        expectRecognition(before);
        const { committed, lastIndex } = before.log;
        const expected = Math.max(committed, Math.min(message.commit, lastIndex));
        call.expect(FOLLOWS_COMMIT, { committed: [expected, state.log.committed, committed] });
        expectSent(call, ANSWERS_HEARTBEAT, sent, MessageType.MsgHeartbeatResponse, [message.from]);
      },
    });
  },

  handleHeartbeatResponse(call, state, message) {
    if (!isLeading(state)) return;
    onNode(call, state, {
      got: () => describeReceived(message),
      changes: ['active'],
      ensure: (before) => expectActive(call, state, before, message.from),
    });
  },
};

import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { canResume, describeProgress, expectAppends } from '#grader/parts/lab2a/contracts/leading';
import { describeMarks, findUnappliedChange, lastPosition } from '#grader/parts/scenarios/raft/log-facts';
import {
  BESIDES_APPENDS,
  type Before,
  describeReceived,
  expectSent,
  isLeading,
  onNode,
  otherMembers,
  withoutAppends,
} from '#grader/parts/lab2a/contracts/node-call';
import { expectAppendTo } from '#grader/parts/lab2a/contracts/responses';
import { ROLE_CHANGE, watchCampaign } from '#grader/parts/lab2a/contracts/roles';
import { showList } from '#grader/diagnosis/contracts/values';
import type { RaftState } from '#kit/raft/state';
import { EntryType, type Message, MessageType } from '#kit/wire/raft';
import type * as LeaderTransfer from '#labs/lab3a/leader-transfer';

const STARTS_TRANSFER: Clause = {
  broken: 'did not start a transfer to the requested target, with a new time limit',
  hint: 'Which two fields describe a transfer? Can they still hold the values of an earlier transfer?',
};
const IGNORES_TARGET: Clause = {
  broken: 'changed the state of the transfer, although this request must be ignored',
  hint: 'Three kinds of target must not start a transfer. Which ones?',
  exam: {
    rule: 'A transfer starts only for another member, and a repeated request does not restart its time limit.',
    question: 'What happens to the state of the transfer?',
  },
};
const WAITS_FOR_TARGET: Clause = {
  broken: 'sent a message, such as `MsgTimeoutNow`, that is not allowed at this moment',
  hint: 'What does the target need to win its election? Whose response shows that the target has it?',
  exam: {
    rule: '`MsgTimeoutNow` is sent only to the target, and only after the target has acknowledged the whole log.',
    question: 'Does the leader send `MsgTimeoutNow`?',
  },
};
const PROMPTS_TARGET: Clause = {
  broken: 'did not send exactly one `MsgTimeoutNow` to an up-to-date target',
  hint: 'The target has nothing more to acknowledge. What else would make it start its election?',
};
const UPDATES_TARGET: Clause = {
  broken: 'sent no append to a target that is behind',
  hint: 'The appends in flight may be lost, and the transfer has a time limit. How does the target catch up?',
};
const LIMITS_TRANSFER: Clause = {
  broken: "counted the transfer's ticks wrongly, or ended the transfer at the wrong tick",
  hint: 'Which field counts the ticks of a transfer, and between which ticks does the transfer end?',
  exam: {
    rule: 'A transfer is given up after about one election timeout, because the leader refuses proposals meanwhile.',
    harm:
      'If a failed transfer lasts longer, the region takes no writes. If it ends early, new entries leave the target ' +
      'behind.',
  },
};
const CAMPAIGNS_AT_ONCE: Clause = {
  broken: 'made the wrong decision about starting an election',
  hint: 'Which nodes must ignore this message? When must the other nodes start their election?',
  exam: {
    rule:
      '`MsgTimeoutNow` starts an election, except on a leader, a non-member, or a node with an unapplied committed ' +
      'change.',
    harm:
      'A late message deposes a healthy leader, or a node campaigns among outdated members. If it is ignored, writes ' +
      'stay paused.',
    question: 'Which term does the node have afterwards?',
  },
};

function hasWholeLog({ progress, log }: RaftState, id: number): boolean {
  return progress.get(id)?.match === lastPosition(log).index;
}

function expectTimeoutNow(call: Call, sent: readonly Message[], target: number, isDue: boolean): void {
  const clause = isDue ? PROMPTS_TARGET : WAITS_FOR_TARGET;
  expectSent(call, clause, withoutAppends(sent), MessageType.MsgTimeoutNow, isDue ? [target] : [], BESIDES_APPENDS);
}

const onlyAppends = (sent: readonly Message[]): Message[] =>
  sent.filter(({ msgType }) => msgType === MessageType.MsgAppend);

export const LEADER_TRANSFER: Contracts<typeof LeaderTransfer> = {
  transferLeader(call, state, target) {
    if (!isLeading(state)) return;
    const starts = otherMembers(state).includes(target) && target !== state.transferTarget;
    const canSend = starts && canResume(state, target);
    const mayEnd = target === state.config.id;
    onNode(call, state, {
      got: (before) =>
        `It got target ${target}. ` +
        (starts
          ? `\`transferTarget\` was ${before.transferTarget}, and \`transferElapsed\` ${before.transferElapsed}. ` +
            `${describeProgress(before, target)} ${describeMarks(before.log)}`
          : `The members were ${showList(before.members)}, and \`transferTarget\` was ${before.transferTarget}.`),
      changes: starts ? ['transfer', 'messages', 'window'] : mayEnd ? ['transfer'] : [],
      ensure(before, sent) {
        if (mayEnd && state.transferTarget === 0) return;
        const elapsed = starts ? 0 : before.transferElapsed;
        call.expect(starts ? STARTS_TRANSFER : IGNORES_TARGET, {
          transferTarget: [starts ? target : before.transferTarget, state.transferTarget],
          ...(state.transferTarget !== 0 && { transferElapsed: [elapsed, state.transferElapsed] }),
        });
        if (!starts) return;
        expectTimeoutNow(call, sent, target, hasWholeLog(state, target));
        if (!hasWholeLog(state, target) && canSend) expectAppendTo(call, UPDATES_TARGET, sent, target);
        expectAppends(call, state, before, onlyAppends(sent), target);
      },
    });
  },

  continueTransfer(call, state, message) {
    const target = state.transferTarget;
    if (!isLeading(state) || !state.progress.has(target)) return;
    const mayPrompt = message.from === target && hasWholeLog(state, target);
    onNode(call, state, {
      got: (before) =>
        `${describeReceived(message)} The target was node ${target}, with match ` +
        `${before.progress.get(target)!.match}. ${describeMarks(before.log)}`,
      changes: ['messages', 'window'],
      ensure(before, sent) {
        // A late response of a target that has caught up may cause another `MsgTimeoutNow`, or none.
        const isLate = message.reject || message.index < before.log.lastIndex;
        expectTimeoutNow(call, sent, target, mayPrompt && (!isLate || withoutAppends(sent).length > 0));
        expectAppends(call, state, before, onlyAppends(sent), target);
      },
    });
  },

  tickTransfer(call, state) {
    if (state.role !== 'leader' || state.transferTarget === 0) return;
    const [ticks, limit] = [state.transferElapsed + 1, state.config.electionTicks];
    onNode(call, state, {
      got: () => `This was tick ${ticks} of the transfer, and \`electionTicks\` is ${limit}.`,
      changes: ['transfer'],
      ensure({ transferTarget }) {
        const continues = ticks < limit || (ticks < 2 * limit && state.transferTarget !== 0);
        call.expect(LIMITS_TRANSFER, {
          transferTarget: [continues ? transferTarget : 0, state.transferTarget],
          ...(continues && { transferElapsed: [ticks, state.transferElapsed] }),
        });
      },
    });
  },

  handleTimeoutNow(call, state) {
    const { config, role, members, log } = state;
    const change = findUnappliedChange(log);
    if (change?.entryType === EntryType.EntryConfChangeV2) return;
    // A candidate may ignore the message, and `mayCampaign` may wait for a snapshot.
    if (role === 'candidate' || state.pendingSnapshot !== undefined) return;
    const starts = role !== 'leader' && members.includes(config.id) && change === undefined;
    const expectCampaign = starts ? watchCampaign(call, state) : undefined;
    onNode(call, state, {
      got: (before: Before) =>
        `The members were ${showList(before.members)}.` +
        (change ? ` The change at ${change.index} was committed, but not applied.` : ''),
      // `campaign` restarts the timer of a node that is not a member.
      changes: starts ? [...ROLE_CHANGE, 'messages'] : members.includes(config.id) ? [] : ['timer'],
      ensure(before, sent) {
        call.expect(CAMPAIGNS_AT_ONCE, { term: [starts ? before.term + 1 : before.term, state.term, before.term] });
        expectCampaign?.(before, sent);
      },
    });
  },
};

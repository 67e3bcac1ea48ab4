/**
 * Goal: in every state and under any leader, a follower keeps its promise not to vote during a lease. Method: one node
 * of a random group gets random inputs. The test checks which messages it ignores.
 */
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { vote, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { type NodeAmongFakes, describeContext } from '#grader/parts/scenarios/raft/node-among-fakes';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { withArticle } from '#harness/verdict/with-article';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import { makeMessage, messageName } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { DrawnClock } from './drawn-clock';
import { DrawnFollower } from './drawn-follower';
import { canLeaseLast, describeTiming, promiseBounds, roundMs } from './durations';

const PROMISES = purpose('promises: drawn inputs');
const RUNS = 12;
const STEPS = 120;

const REQUESTS = [MessageType.MsgRequestVote, MessageType.MsgPreVote];
const OTHER_MESSAGES = [
  MessageType.MsgRequestVoteResponse,
  MessageType.MsgPreVoteResp,
  MessageType.MsgAppend,
  MessageType.MsgHeartbeat,
  MessageType.MsgSnapshot,
  MessageType.MsgTimeoutNow,
  MessageType.MsgReadIndexResp,
];

/**
 * Checks that a follower keeps its promise not to vote while the leader may hold a lease. The test calls
 * `ignoresForPromise` directly, because delivering pre-vote requests would need lab5a.
 */
export function checkDrawnPromises(context: ScenarioContext, property: Property): Promise<void> {
  return drawnRuns(context, PROMISES, RUNS, async (draws) => {
    // This store stays idle. Its start is part of the trace, which replay files depend on.
    await loadCode(context);
    const clock = new DrawnClock(draws);
    const follower = await DrawnFollower.start(context, draws, property, {
      electionTicks: clock.electionTicks,
      lease: clock.lease,
    });
    const { node } = follower;
    const { holdsMs, overMs } = promiseBounds(node.member(node.id));
    let promisedAt = clock.ms;
    const answerHeartbeat = (): void => {
      follower.heartbeat();
      promisedAt = clock.ms;
    };
    const wait = (): void => {
      const [lastMoment, firstAfter] = [promisedAt + holdsMs - 0.5, promisedAt + overMs];
      clock.ms = Math.max(clock.ms, draws.oneOf([clock.ms + 1, clock.ms + 3, lastMoment, firstAfter]));
      // Only the test `lease-length` judges the time in between.
      if (clock.ms > lastMoment) clock.ms = Math.max(clock.ms, firstAfter);
    };
    const win = (): void =>
      node.peers.forEach((from) => node.step(node.id, vote({ from, to: node.id, term: node.state.term })));
    const change = (): void => follower.changeState();
    const forget = (): void => follower.forgetLeader();
    const tick = (): void => node.tick(node.id, follower.isMember() ? 1 : 0);
    const inputs = [answerHeartbeat, answerHeartbeat, wait, wait, wait, win, forget, tick, change, change, change];
    for (const _ of draws.steps('inputs', STEPS)) {
      if (draws.oneIn(STEPS)) {
        node.processReady();
        await node.restart(node.id);
        promisedAt = clock.ms;
      }
      const message = drawMessage(follower, draws);
      const isRequest = REQUESTS.includes(message.msgType) && message.context !== TRANSFER_CONTEXT;
      const expected = isRequest && clock.ms < promisedAt + holdsMs;
      const found = node.member(node.id).code.load('#labs/lab5b/lease').ignoresForPromise(node.state, message);
      const describe = (): string => {
        const { role, term, vote: voted, members } = node.state;
        const elapsedMs = roundMs(clock.ms - promisedAt);
        const promise = `Node ${node.id} started or answered a heartbeat ${elapsedMs} ms ago. ${describeTiming(clock)}`;
        const arrival =
          `Node ${message.from} sends it ${withArticle(messageName(message.msgType))} message ` +
          `of term ${message.term} with ${describeContext(message)}`;
        return (
          `${promise}. It is a ${role} in term ${term}, has voted for ${voted === 0 ? 'no node' : `node ${voted}`}, ` +
          `and the members are ${members.join(', ') || 'unknown'}. ${arrival}. ` +
          `Expected ${expected} from ignoresForPromise, found ${found}.`
        );
      };
      check(found === expected, property, describe, () => ({
        unsafe: wouldVote(node, message) && canLeaseLast(node.member(node.id), clock.ms - promisedAt),
      }));
      draws.oneOf(inputs)();
      node.flush();
    }
  });
}

/**
 * Draws a message for the follower. It may carry the follower's current term, because the follower may have entered
 * that term after it promised not to vote.
 */
function drawMessage(follower: DrawnFollower, draws: Draws): Message {
  const { id, state } = follower.node;
  const msgType = draws.oneOf(draws.oneIn(4) ? OTHER_MESSAGES : REQUESTS);
  const ofVotes = [undefined, undefined, undefined, TRANSFER_CONTEXT, TRANSFER_CONTEXT.slice(0, -1)];
  const context = msgType === MessageType.MsgRequestVote ? draws.oneOf(ofVotes) : contextOf(7);
  const distance = drawPadding(follower.node.context, draws, 'terms and entries ahead', 4);
  const term = state.term + draws.below(3) + distance;
  const own = follower.node.driver(id).node.lastEntry();
  const log = draws.oneOf([{ index: 0, logTerm: 0 }, own, { index: own.index + 5 + distance, logTerm: state.term }]);
  return makeMessage(msgType, id, { from: follower.anySender(), term, ...log, context });
}

/**
 * Whether a follower would give its vote to the sender of `message`, if that asked for it in the message's term. Only a
 * transfer makes a real node a candidate during its promise, so other roles prove no harm.
 */
function wouldVote(node: NodeAmongFakes, message: Message): boolean {
  const { id, state } = node;
  const isFree = message.term > state.term || (state.vote === 0 && state.leader === 0);
  const request = voteRequest(message, node.driver(id).node.lastEntry());
  const { ignoresForPromise } = node.member(id).code.load('#labs/lab5b/lease');
  return state.role === 'follower' && isFree && !ignoresForPromise(state, request);
}

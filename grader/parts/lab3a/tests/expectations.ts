import { check, checkEqual, checkRefused, checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { type ConfChange, type Message, MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { describeConfChange } from '#kit/raft/message';
import type { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import type { MemberNode } from './member-node';

/** Checks that the leader rejects a change: its log is unchanged, and it sends nothing. */
export async function expectChangeRefused(
  group: MemberGroup,
  {
    id,
    change,
    code = 'ConfChangeRefused',
  }: { readonly id: number; readonly change: ConfChange; readonly code?: string },
  property: Property,
  when: string,
): Promise<void> {
  const what = `${when}: a proposal to ${describeConfChange(change)}`;
  await expectNothingAppended(group, id, property, what, () =>
    checkRefused(code, property, what, () => group.proposeChange(id, change)),
  );
}

export async function expectProposalRefused(
  group: MemberGroup,
  id: number,
  property: Property,
  when: string,
): Promise<void> {
  await expectNothingAppended(group, id, property, when, () =>
    checkRefused('NotLeader', property, `${when}: a proposal`, () => group.propose(id, bytesOf('refused'))),
  );
}

async function expectNothingAppended(
  group: MemberGroup,
  id: number,
  property: Property,
  what: string,
  attempt: () => Promise<void>,
): Promise<void> {
  const [last, sent] = [group.status(id).lastIndex, group.sent.length];
  await attempt();
  const [lastNow, sentNow] = [group.status(id).lastIndex, group.sent.length];
  const keepsRefusedEntry = lastNow > last;
  checkEqual(
    lastNow,
    last,
    property,
    `${what} was refused. Expected that the last index of node ${id} stays`,
    undefined,
    () => ({ unsafe: keepsRefusedEntry }),
  );
  check(
    sentNow === sent,
    property,
    () => `${what} was refused. Expected that node ${id} sends nothing, found ${quantity(sentNow - sent, 'message')}.`,
    () => ({ actors: [`node ${id}`] }),
  );
}

/** Checks that the leader accepts a change, and returns the index of its entry. */
export function expectChangeAccepted(
  group: MemberGroup,
  id: number,
  change: ConfChange,
  property: Property,
  when: string,
): number {
  return expectAccepted(
    property,
    `${when}: a proposal to ${describeConfChange(change)}`,
    () => group.proposeChange(id, change).index,
  );
}

export function expectProposalAccepted(group: MemberGroup, id: number, property: Property, when: string): number {
  return expectAccepted(property, `${when}: a proposal`, () => group.propose(id, bytesOf('accepted')).index);
}

export function expectAccepted(property: Property, what: string, attempt: () => number): number {
  try {
    return attempt();
  } catch (error) {
    const { code, message } = error as { code?: string; message?: string };
    if (code !== 'NotLeader' && code !== 'ConfChangeRefused') throw error;
    check(false, property, () => `${what}. Expected that it is accepted, found the error ${code} (${message}).`);
  }
}

/** Whether node 1 has ended its transfer. It may do so when it is asked for a transfer to itself. */
export function hasEndedTransfer(group: MemberGroup): boolean {
  return group.driver(1).node.inspect().transferTarget === 0;
}

/**
 * Waits for the end of a transfer of node 1 that began `electionTicks` ticks ago. It may last twice as long.
 * @param meanwhile runs before each further tick. A request that must not restart the time limit is repeated here, so
 *   that a transfer whose limit it restarts never ends
 * @returns the ticks since the transfer began
 */
export async function awaitEndWithinTwoTimeouts(group: MemberGroup, meanwhile?: () => void): Promise<number> {
  let ticks = group.electionTicks;
  for (; ticks < 2 * group.electionTicks && !hasEndedTransfer(group); ticks++) {
    meanwhile?.();
    await group.run(1, [1]);
  }
  return ticks;
}

/** Runs the leader for five heartbeat intervals: enough for every connected member to get and apply its whole log. */
export function catchUp(group: MemberGroup, leader: number): Promise<void> {
  return group.run(5 * group.heartbeatTicks, [leader]);
}

/** Returns the messages of one type that were sent to a node, skipping the group's first `since` messages. */
export function sentTo(group: MemberGroup, to: number, msgType: MessageType, since = 0): readonly Message[] {
  return group.sent.slice(since).filter((message) => message.to === to && message.msgType === msgType);
}

/** Checks that no message was sent after the group's first `since` messages. */
export function expectSilent(group: MemberGroup, since: number, property: Property, when: string): void {
  const found = group.sent.slice(since);
  check(
    found.length === 0,
    property,
    () => `${when}. Expected no messages, found ${found.length}, the first of type ${MessageType[found[0]!.msgType]}.`,
    () => ({ actors: [`node ${found[0]!.from}`] }),
  );
}

/** Takes the node's messages, and checks who is told to campaign. */
export function expectTimeoutNow({ node }: MemberNode, expected: readonly number[], when: string): void {
  const receivers = node.takeMessages().flatMap(({ msgType, to }) => (msgType === MessageType.MsgTimeoutNow ? to : []));
  checkSame([...new Set(receivers)], expected, 'leader transfer', {
    print: (ids) => (ids.length === 0 ? 'no node' : `node ${ids.join(', ')}`),
    message: (wanted, found) => `${when}. Expected a MsgTimeoutNow to ${wanted}, found one to ${found}.`,
  });
}

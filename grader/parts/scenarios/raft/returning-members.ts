/**
 * Goal: a member that was removed and added again is a member like any other. Under faults, a transfer or an election
 * is allowed to fail, so a node that still treats the member as removed goes unnoticed. Method: without faults, each
 * node in turn is removed, is added again, and must then become the leader by a transfer. In the last turns, every
 * majority needs members that have returned, so their votes and responses must count too.
 */
import { ELECTION_TIMEOUT } from '#grader/parts/scenarios/settings';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import type { Setting } from '#harness/scenario/settings';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { describeConfChange } from '#kit/raft/message';
import type { RaftStatus } from '#kit/raft/state';
import { type ConfChange, ConfChangeType } from '#kit/wire/raft';

import { addNode, removeNode } from './changes';
import { TICK_MS, poll } from './simulation-run';
import { deadlineMs } from './simulation-settings';

const FIRST = purpose('members: first member that returns');

export const RETURNING_MEMBERS: Setting<boolean> = {
  name: 'returningMembers',
  meaning: 'Whether, after the faults, each node is removed, added again, and made the leader by a transfer.',
  default: false,
  values: [false, false, false, false, false, false, false, true],
};

const CALL_MS = 200;
const WITHIN_MS = 30_000;
/** A message that a fault has delayed, or the higher term of a removed node, can still disturb an attempt. */
const ATTEMPTS_MAX = 5;

export class ReturningMembers {
  constructor(
    private readonly context: ScenarioContext,
    private readonly group: SimulatedRaftGroup,
    private readonly client: SimulatedClient,
  ) {}

  async run(): Promise<void> {
    const { ids } = this.group;
    // All nodes become members first, because a non-member that campaigns can make a correct transfer fail.
    for (const id of ids) await this.change(addNode(id));
    const first = this.context.simulation.choices.choose(FIRST, 0, 0, ids.length);
    const turns = [...ids.slice(first), ...ids.slice(0, first)];
    for (const id of turns) {
      await this.change(removeNode(id));
      await this.change(addNode(id));
      // The last leader must also pass a quorum check, in which only members that have returned can count.
      await this.expectTransfer(id, id === turns.at(-1) ? 2 * this.electionMs() : 0);
    }
  }

  /** Proposes the change until it has taken effect. */
  private async change(change: ConfChange): Promise<void> {
    const text = describeConfChange(change);
    for (let attempt = 1; ; attempt++) {
      const leader = await this.idleLeader();
      if (leader.members.includes(change.nodeId) === (change.changeType === ConfChangeType.AddNode)) return;
      check(
        attempt <= ATTEMPTS_MAX,
        'liveness',
        () =>
          `Expected the change "${text}" to take effect without faults, found no effect after ${ATTEMPTS_MAX} ` +
          `attempts:\n${this.group.describe()}`,
      );
      await this.client.call(this.group.stores[leader.id - 1]!, text, 'proposeConfChange', change, CALL_MS);
    }
  }

  /** The target must win the first election that the transfer causes, and still lead `leadsMs` later. */
  private async expectTransfer(target: number, leadsMs: number): Promise<void> {
    const { context, group } = this;
    for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      // An ordinary election proves nothing about transfers, so the target first passes the leadership on.
      if ((await this.idleLeader()).id === target) await this.transfer((target % group.ids.length) + 1);
      const term = await this.transfer(target);
      const hasWon = (): boolean => group.agreedLeader() === target && group.status(target).term === term;
      if (hasWon() && leadsMs > 0) await context.simulation.sleep(leadsMs);
      if (hasWon()) return;
    }
    const message = (): string =>
      `Node ${target} was removed and added again, so it is a member like any other. Expected that a transfer ` +
      `without faults makes it the leader of the next term${leadsMs > 0 ? ', and that it stays the leader' : ''}, ` +
      `found ${ATTEMPTS_MAX} attempts that failed. Does a node still treat a member as removed?\n${group.describe()}`;
    check(false, 'liveness', message);
  }

  /** Requests a transfer, and waits for its end. @returns the term that the target leads if it succeeds */
  private async transfer(target: number): Promise<number> {
    const { id, term } = await this.idleLeader();
    await this.client.call(this.group.stores[id - 1]!, `transfer to node ${target}`, 'transferLeader', target, CALL_MS);
    await this.idleLeader();
    return term + 1;
  }

  /** Waits for a leader that is not transferring, and whose members all follow it and have applied its whole log. */
  private async idleLeader(): Promise<RaftStatus> {
    const { context, group } = this;
    let found: RaftStatus | undefined;
    const isIdle = (): boolean => {
      const store = group.leadingStore();
      if (store === undefined || group.driver(store.id).node.inspect().transferTarget !== 0) return false;
      const { id, term, lastIndex, members } = (found = group.status(store.id));
      return members.every((member) => {
        const status = group.member(member).driver?.status;
        return status?.term === term && status.leader === id && status.applied === lastIndex;
      });
    };
    const entries = Math.max(...group.statuses().map(({ lastIndex }) => lastIndex));
    const what = 'All members follow one leader, and have applied its whole log';
    await poll(context, deadlineMs(context, WITHIN_MS, entries), what, isIdle);
    return found!;
  }

  private electionMs(): number {
    return this.context.setting(ELECTION_TIMEOUT) * TICK_MS;
  }
}

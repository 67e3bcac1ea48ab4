/**
 * Goal: no sequence of membership changes and transfers violates a property of Raft or stops the group. Method: a
 * client requests random changes, transfers, compactions and data entries, while faults are injected. Then all faults
 * end. The group must elect a leader that all members follow and that commits entries.
 */
import { ELECTION_TIMEOUT, VALUE_PREFIX, raftSettings, withPrefix } from '#grader/parts/scenarios/settings';
import { equalValues } from '#harness/checkers/difference';
import type { NodeChange } from '#harness/checkers/raft/node-view';
import { MembersFromLog } from '#harness/checkers/raft/invariants/members-from-log';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { RaftCoverage } from '#harness/scenario/raft/raft-coverage';
import {
  type RaftStore,
  SimulatedRaftGroup,
  type SimulatedRaftOptions,
} from '#harness/scenario/raft/simulated-raft-group';
import { chooseBetween, chooseWeighted, latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import type { FaultKind } from '#harness/simulation/faults/kinds';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';
import { describeConfChange } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';

import { addNode, foundersStorage, removeNode } from './changes';
import { RETURNING_MEMBERS, ReturningMembers } from './returning-members';
import { TICK_MS, poll } from './simulation-run';
import { deadlineMs, proposalData, withSlowWrites } from './simulation-settings';

const FOUNDERS = purpose('members: founders');
const LENGTH = purpose('members: length of the run');
const DISK_LATENCY = latencyPurpose('members: latency of a write');
const PAUSE = purpose('members: pause between requests');
const REQUEST = purpose('members: request');
const NODE = purpose('members: node of a request');

/** The nodes that can be members are 1 to `NODES`. */
export const NODES = 5;
const LENGTH_MS = { min: 4000, max: 9000 } as const;
const CALL_MS = 200;
const WITHIN_MS = 30_000;
const PROPOSALS_MAX = 8;
const WRITE_MS_MAX = 20;
const REQUEST_WEIGHTS = { change: 6, transfer: 2, compact: 1, propose: 1 };

/** The kinds of faults that a correct solution survives. */
export const MEMBERSHIP_FAULTS: readonly FaultKind[] = [
  'crash',
  'pause',
  'loss',
  'duplication',
  'reordering',
  'delay',
  'clog',
  'cut',
  'partition',
];

/** The coverage points that at least one run must reach. */
export const MEMBERSHIP_COVERAGE = [
  'a leader was deposed',
  'a node restarted',
  'a member was added',
  'a member was removed',
  'a leader removed itself',
  'a snapshot was installed',
] as const;

export interface MembershipOptions {
  /** Additional configuration of a node, beyond that of lab3a. */
  readonly configOf?: SimulatedRaftOptions['configOf'];
  /** The i-th request of the client. Default: changes of one member, transfers, compactions and data. */
  readonly requestOf?: (context: ScenarioContext, i: number) => MembershipRequest;
  readonly invariants?: readonly RaftInvariant[];
}

export async function simulateMembership(context: ScenarioContext, options: MembershipOptions = {}): Promise<void> {
  const untilMs = chooseBetween(context.simulation.choices, LENGTH, 0, 0, LENGTH_MS.min, LENGTH_MS.max);
  const group = startGroup(context, untilMs, options);
  const client = context.client();
  await group.start();
  context.injectFaults(group.stores, { untilMs, longestMs: Math.round(untilMs / 3) });
  await requestUntil(untilMs, context, group, client, options.requestOf);
  context.heal();
  await expectProgress(context, group, client);
  if (context.setting(RETURNING_MEMBERS)) await new ReturningMembers(context, group, client).run();
}

function startGroup(
  context: ScenarioContext,
  untilMs: number,
  { configOf, invariants = [] }: MembershipOptions,
): SimulatedRaftGroup {
  const { choices } = context.simulation;
  const founders = [1, 2, 3, 4, 5].slice(0, chooseBetween(choices, FOUNDERS, 0, 0, 1, NODES));
  let writes = 0;
  const group = new SimulatedRaftGroup(context, {
    nodes: NODES,
    mode: 'ready',
    config: { ...raftSettings(context), changesMembers: true, checkQuorum: true },
    configOf,
    storage: (node) => (founders.includes(node) ? foundersStorage(founders) : new MemoryRaftStorage()),
    tickMs: TICK_MS,
    diskMs: withSlowWrites(context, untilMs, () => choices.choose(DISK_LATENCY, 0, ++writes, WRITE_MS_MAX + 1)),
    invariants: [
      new MembersFromLog(),
      new RaftCoverage((point) => context.cover(point)),
      new MemberCoverage((point) => context.cover(point)),
      ...invariants,
    ],
  });
  context.describe = () => group.describe();
  return group;
}

async function requestUntil(
  untilMs: number,
  context: ScenarioContext,
  group: SimulatedRaftGroup,
  client: SimulatedClient,
  requestOf = singleRequest,
): Promise<void> {
  const { simulation } = context;
  for (let i = 1; simulation.now < untilMs * MICROSECONDS_PER_MILLISECOND; i++) {
    const store = group.leadingStore();
    if (store !== undefined && context.shouldRun(client.id, i)) {
      const due = context.untilDue(client.id, i);
      if (due !== undefined) await due;
      const { text, method, request } = requestOf(context, i);
      await client.call(store, text, method, request, CALL_MS);
    }
    await simulation.sleep(chooseBetween(simulation.choices, PAUSE, client.id, i, 10, 250));
  }
}

/** A client request, expressed as a call on a node's host. */
export interface MembershipRequest {
  readonly text: string;
  readonly method: 'propose' | 'proposeConfChange' | 'proposeConfChangeV2' | 'transferLeader' | 'compact';
  readonly request: never;
}

/** Draws a request. Half of the membership changes add a member, and the others remove one. */
function singleRequest(context: ScenarioContext, i: number): MembershipRequest {
  return requestWith(context, i, (kind, node) => {
    const change = kind < REQUEST_WEIGHTS.change / 2 ? addNode(node) : removeNode(node);
    if (context.setting(VALUE_PREFIX) > 0) change.context = withPrefix(context, VALUE_PREFIX, bytesOf(`${i}`));
    return { text: describeConfChange(change), method: 'proposeConfChange', request: change as never };
  });
}

/**
 * Draws a request with `REQUEST_WEIGHTS`.
 * @param changeOf builds the request for a membership change from a random `kind` (0 to 5) and a random `node`
 */
export function requestWith(
  context: ScenarioContext,
  i: number,
  changeOf: (kind: number, node: number) => MembershipRequest,
): MembershipRequest {
  const { choices } = context.simulation;
  // Changes have the first range of the draw, so the same draw also gives the kind of a change.
  let kind = 0;
  const what = chooseWeighted(REQUEST_WEIGHTS, (bound) => (kind = choices.choose(REQUEST, 0, i, bound)));
  const node = 1 + choices.choose(NODE, 0, i, NODES);
  if (what === 'change') return changeOf(kind, node);
  if (what === 'transfer')
    return { text: `transfer to node ${node}`, method: 'transferLeader', request: node as never };
  if (what === 'compact') return { text: 'compact', method: 'compact', request: undefined as never };
  return { text: `propose ${i}`, method: 'propose', request: proposalData(context, i) as never };
}

/**
 * Checks that a stable leader accepts a proposal and that all members apply it. Earlier requests and messages can still
 * change the members or the leader; then the check is retried with the next leader.
 */
async function expectProgress(
  context: ScenarioContext,
  group: SimulatedRaftGroup,
  client: SimulatedClient,
): Promise<void> {
  for (let i = 1; i <= PROPOSALS_MAX; i++) {
    await poll(
      context,
      deadlineMs(context, WITHIN_MS),
      'All members of a leader follow it, with the same members',
      () => followedLeader(group) !== undefined,
    );
    const leader = followedLeader(group)!;
    const text = `after healing ${i}`;
    const outcome = await client.call(leader, `propose ${text}`, 'propose', bytesOf(text), CALL_MS);
    const entry = outcome.kind === 'answered' ? outcome.response : undefined;
    // An earlier leadership transfer may still be in progress. Wait until it times out or another node leads.
    if (entry === undefined) await context.simulation.sleep(context.setting(ELECTION_TIMEOUT) * TICK_MS);
    else if (await isAppliedByAll(context, group, leader, entry)) return;
  }
  const message = (): string =>
    `Expected that one of ${PROPOSALS_MAX} proposals after healing is applied by all members, found none:\n` +
    `${group.describe()}`;
  check(false, 'liveness', message);
}

/** @returns false if the leader lost its leadership before all members applied the entry */
async function isAppliedByAll(
  context: ScenarioContext,
  group: SimulatedRaftGroup,
  leader: RaftStore,
  { index, term }: { readonly index: number; readonly term: number },
): Promise<boolean> {
  const hasApplied = (id: number): boolean => group.status(id).applied >= index && group.disk(id).has(index, term);
  const isApplied = (): boolean => group.status(leader.id).members.every(hasApplied);
  const isLeading = (): boolean => group.status(leader.id).term === term && group.status(leader.id).role === 'leader';
  await poll(
    context,
    deadlineMs(context, WITHIN_MS, index),
    `All members apply entry ${index}, proposed after healing`,
    () => isApplied() || !isLeading(),
  );
  return isApplied();
}

function followedLeader(group: SimulatedRaftGroup): RaftStore | undefined {
  const store = group.leadingStore();
  if (store === undefined) return undefined;
  const { term, members, id } = group.status(store.id);
  const follows = (member: number): boolean => {
    const status = group.member(member).driver?.status;
    return status !== undefined && status.term === term && status.leader === id && equalValues(status.members, members);
  };
  return members.every(follows) ? store : undefined;
}

/** Reports coverage points of membership changes. */
class MemberCoverage implements RaftInvariant {
  constructor(private readonly cover: (point: string) => void) {}

  check({ before, after, isSameIncarnation }: NodeChange): void {
    if (before === undefined || !isSameIncarnation) return;
    if (before.members.length > 0 && after.members.length > before.members.length) this.cover('a member was added');
    if (after.members.length < before.members.length) this.cover('a member was removed');
    if (before.role === 'leader' && before.members.includes(before.node) && !after.members.includes(after.node))
      this.cover('a leader removed itself');
  }
}

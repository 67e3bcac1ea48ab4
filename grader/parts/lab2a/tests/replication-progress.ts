/**
 * Goal: the leader's record of each follower is right at every moment, not only when the quorum check reads it. Method:
 * a leader with `checkQuorum` replicates to followers with random logs, over a network that loses, duplicates and
 * reorders messages. So its followers change between probing and pipelining at any point of a check's period. After
 * each input, the leader's role and its progress are compared with a model.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import { ELECTION_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeMessage } from '#kit/raft/message';
import type { Progress } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { mostUpToDate, randomLogs, storageOf } from './random-logs';

const STEPS = 80;
/** The number of random choices that are reserved for each step. */
const STRIDE = 8;
const STEP_WEIGHTS = { propose: 1, tick: 2, duplicate: 1, lose: 1, deliver: 7 };
const COMMAND = bytesOf('x');

export async function randomProgress(context: ScenarioContext, draws: Draws): Promise<void> {
  const [size, windowMax] = [draws.between(2, 5), draws.between(1, 3)];
  const logs = randomLogs(context, size);
  const group = await ScriptedGroup.start(context, {
    size,
    storage: (id) => storageOf(logs[id - 1]!),
    checkQuorum: true,
    maxAppendBytes: 2 * COMMAND.length,
    maxInflightAppends: windowMax,
  });
  // No follower responds to the leader before the first step.
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend || msgType === MessageType.MsgHeartbeat;
  const id = mostUpToDate(logs);
  await group.elect(id);
  group.heal();
  const leader = new CheckedLeader(group, id, windowMax);
  for (const _ of draws.steps('inputs', STEPS, STRIDE)) if (leader.leads) leader.step(draws);
  // Now nobody responds. The tick at which the leader steps down shows whether it has kept the period of its checks.
  while (leader.leads) leader.tick();
}

/** The model of the leader. `expectProgress` has the rules for its record of a follower. */
class CheckedLeader {
  /** Whether the node must still be the leader. */
  leads = true;
  private ticks = 0;
  /** The followers that have responded since the last quorum check. */
  private readonly heard = new Set<number>();
  /** The highest index that each follower has acknowledged. */
  private readonly matches = new Map<number, number>();

  constructor(
    private readonly group: ScriptedGroup,
    private readonly id: number,
    private readonly windowMax: number,
  ) {}

  step(draws: Draws): void {
    const { inFlight } = this.group;
    const action = draws.weighted(STEP_WEIGHTS);
    if (action === 'propose') return this.propose();
    if (action === 'tick' || inFlight.length === 0) return this.tick();
    const position = draws.oneIn(2) ? inFlight.length - 1 : draws.below(inFlight.length);
    const { message } = inFlight[position]!;
    if (action !== 'duplicate') inFlight.splice(position, 1);
    if (action !== 'lose') this.deliver(message);
  }

  tick(): void {
    this.group.tick(this.id);
    if (++this.ticks % ELECTION_TICKS !== 0) return this.expectState(`its tick ${this.ticks}`);
    const count = 1 + this.heard.size;
    this.leads = 2 * count > this.group.ids.length;
    this.heard.clear();
    this.expectState(`the quorum check at its tick ${this.ticks}, for which ${count} of them count`);
  }

  private propose(): void {
    this.group.propose(this.id, COMMAND);
    this.expectState('a proposal');
  }

  private deliver(message: Message): void {
    const { msgType, from, to, reject, index } = message;
    this.group.step(to, message);
    if (to !== this.id) return;
    this.heard.add(from);
    if (msgType === MessageType.MsgAppendResponse && !reject)
      this.matches.set(from, Math.max(index, this.matches.get(from) ?? 0));
    this.expectState(`the message "${describeMessage(message)}" from node ${from}`);
  }

  private expectState(input: string): void {
    const { group, id } = this;
    const when =
      `With checkQuorum, node ${id} was elected by a group of ` +
      `${quantity(group.ids.length, 'node')}. After ${input}`;
    group.expect(id, { role: this.leads ? 'leader' : 'follower' }, 'quorum check', when);
    if (!this.leads) return;
    const { progress } = group.driver(id).node.inspect();
    for (const follower of group.ids) if (follower !== id) this.expectProgress(follower, progress.get(follower), when);
  }

  private expectProgress(follower: number, progress: Progress | undefined, when: string): void {
    const acknowledged = this.matches.get(follower) ?? 0;
    const countsMissingCopy = (progress?.match ?? 0) > acknowledged;
    const expect = (holds: boolean, property: Property, expected: string): void =>
      check(
        holds,
        property,
        () => `${when}, expected ${expected} for node ${follower}. Found the progress ${JSON.stringify(progress)}.`,
        () => ({ unsafe: countsMissingCopy }),
      );
    expect(progress !== undefined, 'pipelining', 'a record');
    const { match, next, probing, inflight, active } = progress!;
    const isHeard = this.heard.has(follower);
    const why = `it has ${isHeard ? '' : 'not '}responded in this period of the quorum check`;
    expect(active === isHeard, 'quorum check', `active ${isHeard} (${why})`);
    expect(match === acknowledged, 'pipelining', `match ${acknowledged} (its highest acceptance)`);
    expect(next > match, 'backtracking', 'next above match');
    const limit = probing ? 1 : this.windowMax;
    expect(inflight.length <= limit, 'pipelining', `at most ${limit} in inflight`);
  }
}

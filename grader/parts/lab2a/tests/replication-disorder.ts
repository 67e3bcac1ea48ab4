/**
 * Goal: no order of messages breaks Raft's safety. Method: a group takes random steps, most of which deliver a message
 * out of order or again. After each step, no term and no commit index may have decreased, and no term may have two
 * leaders. In the end, all nodes must have the same log, with every proposal that a leader has committed.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { APPEND_BYTES, ELECTION_TIMEOUT, HEARTBEAT_INTERVAL } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes } from '#kit/bytes';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { checkSameLog, printEntry, readLog } from './read-log';

const DISORDER = purpose('disorder');
const SIZES = [3, 5];
const STEPS = 400;
const STEP_WEIGHTS = { campaignOrPropose: 1, propose: 3, tick: 3, duplicate: 6, deliver: 19 };
const COMMITTED = 'a proposal was committed';
const REPLACED = 'a leader was replaced that had committed a proposal';

export const disorder = gradedTest('lab2ab', 'disorder', {
  title:
    'Even if messages are delayed, reordered or duplicated, no committed entry is lost, and all nodes get the same log',
  points: 1,
  seeds: 40,
  settings: [ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, { ...APPEND_BYTES, values: [4, APPEND_BYTES.default] }],
  references: paper('section 5.1 and figure 3'),
  docsAnchor: 'appends',
  coveragePoints: [COMMITTED, REPLACED],
  async run(context) {
    const size = SIZES[context.simulation.choices.choose(DISORDER, 1, 0, SIZES.length)]!;
    const run = new Disorder(context, await ScriptedGroup.start(context, { size, maxInflightAppends: 3 }));
    await run.group.elect(1);
    for (const step of run.draws.steps('steps', STEPS)) await run.step(step);
    await run.converge();
    await run.compareLogs();
  },
});

interface Proposal {
  readonly index: number;
  readonly term: number;
  readonly text: string;
}

class Disorder {
  private readonly proposals: Proposal[] = [];
  private readonly committed = new Set<Proposal>();
  private readonly leaders = new Map<number, number>();
  private readonly marks = new Map<number, { term: number; commit: number }>();
  readonly draws: Draws;

  constructor(
    private readonly context: ScenarioContext,
    readonly group: ScriptedGroup,
  ) {
    this.draws = new Draws(context, DISORDER);
  }

  private draw(bound: number): number {
    return this.draws.below(bound);
  }

  private anyNode(): number {
    return this.group.ids[this.draw(this.group.ids.length)]!;
  }

  async step(step: number): Promise<void> {
    if (step % 20 === 0) await this.context.simulation.sleep(1);
    this.act(step);
    for (const id of this.group.ids) this.observe(id);
  }

  private act(step: number): void {
    const { draws, group } = this;
    const action = draws.weighted(STEP_WEIGHTS);
    if (action === 'campaignOrPropose' && draws.oneIn(3)) this.changeLeader(this.anyNode());
    else if (action === 'campaignOrPropose' || action === 'propose') this.propose(`${step}`);
    else if (action === 'tick') group.tick(this.anyNode());
    else if (action === 'duplicate') this.repeat();
    else if (group.inFlight.length > 0) group.deliver(this.draw(group.inFlight.length));
  }

  /**
   * Ticks the followers until they may vote for another node, and lets `next` campaign. Messages of the old leader are
   * still in flight.
   */
  private changeLeader(next: number): void {
    const { group } = this;
    for (const id of group.ids) if (group.status(id).role !== 'leader') group.tick(id, group.electionTicks);
    group.campaign(next);
  }

  private propose(text: string): void {
    const leaders = this.group.leaders();
    if (leaders.length === 0) return;
    const leader = leaders[this.draw(leaders.length)]!;
    this.proposals.push({ ...this.group.propose(leader, bytesOf(text)), text });
  }

  /** Delivers a duplicate of a random earlier message. */
  private repeat(): void {
    const { sent } = this.group;
    if (sent.length === 0) return;
    // Prefer recent messages, because messages of earlier terms have little effect.
    const back = this.draws.oneIn(2) ? this.draw(sent.length) : this.draw(Math.min(sent.length, 20));
    const message = sent[sent.length - 1 - back]!;
    this.group.step(message.to, message);
  }

  /**
   * Checks that term and commit index never decrease, and that a term has one leader. Records the entries that a leader
   * has committed.
   */
  private observe(id: number): void {
    const { term, commit, role } = this.group.status(id);
    const mark = this.marks.get(id) ?? { term: 0, commit: 0 };
    check(
      term >= mark.term,
      'terms',
      () => `The term of node ${id} went back from ${mark.term} to ${term}.`,
      alwaysUnsafe,
    );
    check(
      commit >= mark.commit,
      'commit',
      () => `The commit index of node ${id} went back from ${mark.commit} to ${commit}.`,
    );
    this.marks.set(id, { term, commit });
    if (role === 'leader') this.observeLeader(id, term, commit);
  }

  private observeLeader(id: number, term: number, commit: number): void {
    const other = this.leaders.get(term) ?? id;
    check(
      other === id,
      'election safety',
      () => `Nodes ${other} and ${id} were both leader in term ${term}.`,
      alwaysUnsafe,
    );
    this.leaders.set(term, id);
    for (const proposal of this.proposals) {
      if (proposal.term === term && proposal.index <= commit) this.committed.add(proposal);
      else if (proposal.term < term && this.committed.has(proposal)) this.context.cover(REPLACED);
    }
    if (this.committed.size > 0) this.context.cover(COMMITTED);
  }

  /** Delivers all messages in order from now on, and checks that all nodes reach the same, fully committed log. */
  async converge(): Promise<void> {
    const { group } = this;
    await group.settle();
    for (let tick = 0; tick < 40 * group.electionTicks && !this.hasConverged(); tick++) await group.run(1);
    check(
      this.hasConverged(),
      group.leaders().length === 1 ? 'liveness' : 'elected leader',
      () =>
        `No message was lost for ${40 * group.electionTicks} ticks. ` +
        `Expected one leader and equal logs, all committed, found:\n${group.describe()}`,
    );
    for (const id of group.ids) this.observe(id);
  }

  private hasConverged(): boolean {
    const [first, ...rest] = this.group.ids.map((id) => this.group.status(id));
    const { term, commit, lastIndex } = first!;
    const isLevel = rest.every(
      (other) => other.term === term && other.commit === commit && other.lastIndex === lastIndex,
    );
    return isLevel && commit === lastIndex && this.group.leaders().length === 1;
  }

  async compareLogs(): Promise<void> {
    const expected = await readLog(this.group, 1);
    for (const id of this.group.ids.slice(1))
      checkSameLog(await readLog(this.group, id), expected, `Node ${id}, compared with node 1`);
    for (const { index, term, text } of this.committed) {
      const entry = expected[index - 1];
      const kept = entry !== undefined && entry.term === term && equalBytes(entry.data, bytesOf(text));
      check(
        kept,
        'leader completeness',
        () =>
          `Expected the committed entry ${index}@${term} "${text}" in all logs, found ` +
          `${entry === undefined ? 'no entry' : printEntry(entry)}.`,
        alwaysUnsafe,
      );
    }
  }
}

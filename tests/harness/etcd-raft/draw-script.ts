import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

import { ScriptRun } from './script-run';

const DRAWS = purpose('etcd scripts: the next command');
const NODES = [1, 2, 3, 4, 5];
const STEPS = 16;

/**
 * Generates the commands of a random script. It also runs them as it goes, so that it can send most proposals to a
 * leader.
 */
export function drawScript(seed: number): readonly string[] {
  return new ScriptDraw(seed).commands;
}

class ScriptDraw {
  readonly commands: string[] = [];
  private readonly choices: SeededChoices;
  private readonly run: ScriptRun;
  private draws = 0;

  constructor(seed: number) {
    this.choices = new SeededChoices(seed, 'etcd scripts');
    const isMixed = this.below(4) === 0;
    const setup =
      `group ${1 + this.below(5)} ` +
      `${NODES.map(() => `${3 + this.below(3)}${isMixed && this.below(2) === 0 ? '!' : ''}`).join(' ')}`;
    this.commands.push(setup);
    this.run = new ScriptRun(setup);
    for (let i = 0; i < STEPS; i++) this.addStep();
    this.addEnd();
  }

  private below(bound: number): number {
    return this.choices.choose(DRAWS, 0, this.draws++, bound);
  }

  private oneOf<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  private add(...commands: readonly string[]): void {
    for (const command of commands) {
      this.commands.push(command);
      this.run.run(command);
    }
  }

  private get down(): readonly number[] {
    return NODES.filter((id) => this.run.group.member(id).driver === undefined);
  }

  private get up(): readonly number[] {
    return NODES.filter((id) => !this.down.includes(id));
  }

  /** Adds one step: faults, then ticks or proposals, then the delivery of the messages. */
  private addStep(): void {
    const leaders = this.run.group.leaders();
    const isUnheard = leaders.length === 1 && this.below(12) === 0;
    if (isUnheard) this.add('heal', 'settle', `cut ${this.linksFrom(leaders[0]!)}`);
    else if (this.below(4) === 0) this.addFault();
    this.addEvents();
    this.add('settle');
    if (isUnheard) this.add('heal', 'settle');
  }

  private addEvents(): void {
    const leaders = this.run.group.leaders();
    if (leaders.length === 0 || this.below(8) === 0) return this.addTicks();
    for (let events = 1 + this.below(3); events > 0; events--)
      this.addProposal(this.below(10) === 0 ? this.oneOf(this.up) : this.oneOf(leaders));
  }

  private addFault(): void {
    const { up, down } = this;
    const isFaulty = this.run.group.faults.size > 0;
    // After a heal or a restart, add `settle`, so that lagging nodes catch up before the next command. TypeKV and etcd
    // catch up at different speeds, so their states would otherwise differ.
    if (isFaulty && this.below(2) === 0) this.add('heal', 'settle');
    else if (down.length > 0 && this.below(2) === 0) this.add(`start ${this.oneOf(down)}`, 'settle');
    else if (up.length > 1 && this.below(3) === 0) this.add(`crash ${this.oneOf(up)}`);
    else this.add('heal', 'settle', `${this.oneOf(['cut', 'cut', 'double'])} ${this.partition()}`);
  }

  /**
   * Partitions the nodes into two sides, and returns the links between them. It often isolates the leader, so that a
   * new leader later overwrites the entries that the isolated one appends.
   */
  private partition(): string {
    const leaders = this.run.group.leaders();
    const sides = 1 + this.below(30);
    const isAlone = leaders.length > 0 && this.below(2) === 0;
    const isLeft = (id: number): boolean => (isAlone ? leaders.includes(id) : ((sides >> (id - 1)) & 1) === 1);
    return NODES.flatMap((from) => NODES.filter((to) => isLeft(from) !== isLeft(to)).map((to) => `${from}${to}`)).join(
      ' ',
    );
  }

  private linksFrom(node: number): string {
    const others = NODES.filter((to) => to !== node);
    return others
      .slice(this.below(others.length))
      .map((to) => `${node}${to}`)
      .join(' ');
  }

  /** Adds commands that tick one running node, or all of them. */
  private addTicks(): void {
    const ticks = 2 + this.below(4);
    const nodes = this.below(3) === 0 ? [this.oneOf(this.up)] : this.up;
    this.add(...nodes.map((id) => `tick ${id} ${ticks}`));
  }

  private addProposal(node: number): void {
    const event = this.below(10);
    if (event < 4) this.add(`propose ${node} ${this.oneOf(['a', 'b', 'c', 'd'])}`);
    else if (event < 8) this.add(`change ${node} ${this.change(node)}`);
    else if (event < 9) this.add(`transfer ${node} ${this.oneOf(NODES)}`);
    else this.add(`compact ${this.oneOf(this.up)}`);
  }

  /**
   * Generates a membership change. Two cases are never generated, because in them the implementations replicate the log
   * at different speeds:
   *
   * - one change removes the leader and adds a member: the leader does not wait for the new member;
   * - one change removes a node and adds it again: etcd's raft forgets the node's progress, and TypeKV does not (lab3a,
   *   "Applying a change").
   */
  private change(leader: number): string {
    if (this.below(5) === 0) return 'auto:';
    const drawn = Array.from({ length: 1 + this.below(3) }, () => ({
      kind: this.oneOf(['v', 'v', 'r', 'l']),
      id: this.oneOf(NODES),
    }));
    const isLeaving = drawn.some(({ kind, id }) => id === leader && kind !== 'v');
    const singles = drawn.filter(({ id }, i) => {
      const wasRemoved = drawn.slice(0, i).some((before) => before.kind === 'r' && before.id === id);
      return !wasRemoved && (!isLeaving || this.run.group.latestMembers.includes(id));
    });
    const transition = this.oneOf(['auto', 'auto', 'implicit', 'explicit']);
    return `${transition}:${singles.map(({ kind, id }) => `${kind}${id}`).join('')}`;
  }

  /** Adds the last commands of a script: they end all faults, and let the nodes elect a leader. */
  private addEnd(): void {
    this.add('heal', ...this.down.map((id) => `start ${id}`), 'settle');
    for (const ticks of [3, 4, 5]) this.add(...NODES.map((id) => `tick ${id} ${ticks}`), 'settle');
  }
}

import type { Figure } from '#harness/report/story/figure';
import type { Actor, ActorState, Cell, Choice, Step, Story, StoryMessage } from '#harness/report/story/story';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ModuleScope } from '#harness/simulation/code-source';

import { numbersIn, shownTexts } from './check-figure';

/** A script that drives the reference's code, and records the steps of a figure. Its file has the figure's name. */
export interface Scene extends Pick<Figure, 'title' | 'freePlay'> {
  run(stage: Stage): Promise<void>;
}

type Patterns = readonly (string | RegExp)[];

export interface StepOptions extends Pick<Step, 'fault' | 'isBroken' | 'button' | 'after'> {
  /**
   * Selects the messages to draw among those since the previous step. Each pattern is searched in lines such as
   * `Node 1 → Node 2: append 2@2`, and must find one. Default: all messages.
   */
  readonly show?: Patterns;
  /** Selects the cells that are the reason for this step, in lines such as `alice: 20, committed at 9`. */
  readonly blame?: Patterns;
}

/** A client of a scene. The scene notes what it learns from the responses. */
export interface Client {
  readonly name: string;
  /** Shown instead of the name. */
  title?: string;
  knows: string | Cell;
}

/** Records a story while a scene runs. At each step it reads the state of every actor from the running code. */
export class Stage {
  /** The modules of the reference and of the given code. */
  readonly code: ModuleScope;
  private readonly actors = new Map<string, { readonly kind: Actor['kind']; readonly read: () => ActorState }>();
  /** The state of all actors before the first step, and after each step. */
  private readonly states: ReadonlyMap<string, ActorState>[] = [];
  private readonly steps: Step[] = [];
  private messages: StoryMessage[] = [];
  private readonly numbers = new Set<string>();
  private openQuestions = 0;

  /** @param context the simulation in which the scene runs, with minimal latencies and without random faults */
  constructor(readonly context: ScenarioContext) {
    this.code = context.clientCode();
  }

  /** Adds a box to the lower row. A second call with the same name replaces `read`, for a scene that rewinds. */
  machine(name: string, read: () => ActorState): void {
    this.actors.set(name, { kind: 'machine', read });
  }

  /** Adds a box to the upper row. @param more returns more of its state, such as rows or `isOff` */
  client(name: string, knows: string | Cell = 'idle', more: () => ActorState = () => ({})): Client {
    const client: Client = { name, knows };
    const read = (): ActorState => {
      const { rows, ...state } = more();
      const belief = typeof client.knows === 'string' ? { text: client.knows } : client.knows;
      return { title: client.title, ...state, rows: { '': [belief], ...rows } };
    };
    this.actors.set(name, { kind: 'client', read });
    return client;
  }

  /** Notes a message that the running code has sent. */
  message(from: string, to: string, label: string, is?: StoryMessage['is']): void {
    this.messages.push({ from, to, label, is });
  }

  /** Declares inputs of the script that a sentence names, but that no box or message shows: an amount, a timeout. */
  given(...numbers: readonly (number | bigint)[]): void {
    for (const number of numbers) this.numbers.add(`${number}`);
  }

  /** Stops the scene unless the run is as its sentences say. */
  check(isTrue: boolean, claim: string): void {
    if (!isTrue) throw new Error(`After step ${this.steps.length}, this is not true: ${claim}`);
  }

  /** Ends the preparation. The first step highlights what changes from now on. */
  begin(): void {
    this.states.push(this.read());
    this.messages = [];
  }

  /** Records a step. Each number in its sentence must be one that the run has shown so far, or that is `given`. */
  step(say: string, { show, blame = [], ...options }: StepOptions = {}): void {
    const before = this.states[options.after ?? this.steps.length];
    if (before === undefined) throw new Error('Call stage.begin() before the first step.');
    const now = withBlame(this.read(), blame);
    const messages = show === undefined ? this.messages : select(this.messages, describeMessage, show);
    const changes = [...now].map(([name, state]) => [name, difference(before.get(name)!, state)] as const);
    const state = Object.fromEntries(changes.filter(([, change]) => Object.keys(change).length > 0));
    const distinct = new Map(messages.map((message) => [JSON.stringify(message), message]));
    this.states.push(now);
    this.steps.push({ say, ...options, messages: [...distinct.values()], state });
    this.messages = [];
    this.checkNumbers(say);
  }

  /**
   * Lets the reader answer a question before the next step. Before a reply, the figure repeats the question and the
   * choice, and says whether it was right.
   * @returns a function that the scene must call later, with the text of the choice that the run has shown to be right
   */
  ask(question: string, choices: readonly Choice[]): (found: string) => void {
    this.steps.push({ ...this.steps.pop()!, ask: { question, choices } });
    this.checkNumbers(question);
    this.openQuestions++;
    return (found) => {
      this.openQuestions--;
      this.check(choices.find(({ isRight }) => isRight)?.text === found, `the run's answer "${found}" is marked right`);
    };
  }

  /** The recorded story. */
  finish(): Story {
    this.check(this.openQuestions === 0, 'the scene has called the function that `ask` returned');
    return this.story();
  }

  private story(): Story {
    const actors = [...this.actors].map(([name, { kind }]) => ({ name, kind, state: this.states[0]!.get(name)! }));
    return { actors, steps: this.steps };
  }

  private read(): ReadonlyMap<string, ActorState> {
    return new Map([...this.actors].map(([name, { read }]) => [name, structuredClone(read())]));
  }

  private checkNumbers(sentence: string): void {
    const known = new Set([...this.numbers, ...shownTexts(this.story()).flatMap(numbersIn)]);
    for (const number of numbersIn(sentence))
      this.check(known.has(number), `a box or a message shows the ${number} of "${sentence}", or it is \`given\``);
  }
}

function describeMessage({ from, to, label }: StoryMessage): string {
  return `${from} → ${to}: ${label}`;
}

/** The items that the patterns find, in the order of the patterns. */
function select<Item>(items: readonly Item[], describe: (item: Item) => string, patterns: Patterns): Item[] {
  return patterns.flatMap((pattern) => {
    const matches = (line: string): boolean =>
      typeof pattern === 'string' ? line.includes(pattern) : pattern.test(line);
    const found = items.filter((item) => matches(describe(item)));
    if (found.length > 0) return found;
    throw new Error(`${String(pattern)} matches none of these:\n${[...new Set(items.map(describe))].join('\n')}`);
  });
}

/** Marks cells in the states, which must be copies. A cell of a region is named `Store 1, region 7: version 5`. */
function withBlame(states: ReadonlyMap<string, ActorState>, patterns: Patterns): typeof states {
  const cells = [...states].flatMap(([actor, { rows = {}, regions = [] }]) => [
    ...Object.values(rows).flatMap((row) => row.map((cell) => ({ owner: actor, cell }))),
    ...regions.flatMap(({ name, facts, log = [], data = [] }) =>
      [...facts, ...log, ...data].map((cell) => ({ owner: `${actor}, ${name}`, cell })),
    ),
  ]);
  const describe = ({ owner, cell }: (typeof cells)[number]): string =>
    `${owner}: ${cell.text}${cell.note === undefined ? '' : `, ${cell.note}`}`;
  for (const { cell } of select(cells, describe, patterns)) Object.assign(cell, { isBlamed: true });
  return states;
}

/** A field that is missing in a step keeps its value. So a field that is gone gets this value instead. */
const ABSENT: ActorState = { title: '', standing: '', detail: '', isOff: false, regions: [] };

function difference(before: ActorState, now: ActorState): ActorState {
  const noRows = Object.fromEntries(Object.keys({ ...before.rows, ...now.rows }).map((label) => [label, []]));
  const rows = changedFields<Record<string, readonly Cell[]>>(noRows, before.rows, now.rows);
  return { ...changedFields(ABSENT, before, now), ...(Object.keys(rows).length > 0 && { rows }) };
}

function changedFields<Fields extends object>(
  absent: Fields,
  before: Partial<Fields> = {},
  now: Partial<Fields> = {},
): Fields {
  const names = Object.keys(absent) as (keyof Fields)[];
  const changed = names.filter(
    (name) => JSON.stringify(before[name] ?? absent[name]) !== JSON.stringify(now[name] ?? absent[name]),
  );
  return Object.fromEntries(changed.map((name) => [name, now[name] ?? absent[name]])) as Fields;
}

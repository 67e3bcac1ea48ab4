/**
 * Checks the calls of one run against their contracts, and marks the **newest** broken clause: the one whose first
 * break came last. A draft has several mistakes, and a run that has survived one usually fails for another.
 * A test often has many cases, and fails in the last. So the mark shows the clause's first break in the latest case.
 *
 * A call during which a clause breaks may only pass that mistake on. So its further breaks are **echoes**, which blame
 * nobody. Echoes are found by time, because the stack misses the callees of an asynchronous function. But if the marked
 * call breaks a second clause for another of its inputs, either can be what the test finds, so the mark names both.
 */
import type { SeenClause } from '#grader/worker/task';
import { equalValues } from '#harness/checkers/difference';
import { type BrokenClause, type Clue, type Place, clauseText } from '#harness/report/story/clue';
import type { CodeWatcher } from '#harness/simulation/code-source';
import { milestones } from '#harness/simulation/milestones';
import type { Overlooked } from '#harness/verdict/detail';
import { shorten } from '#harness/verdict/verdict';
import { functionSource } from '#harness/workers/function-source';
import { TypeKVError } from '#kit/errors';

import type { Call, Clause, Effect, Ending, Values } from './contract';
import { type CallState, type NoteOfCall, WITHOUT_NODE, readCallState } from './exam-state';
import { startHook } from './instrument';
import type { SolutionCall } from './solution-calls';
import { comparisonOf } from './values';

/** The maximum number of characters of `BrokenClause.given`. */
const GIVEN_MAX = 400;

/**
 * The checks end if this many calls break no new clause after the marked one. Such a run mostly repeats itself, as in a
 * flood of messages, and checking all of it costs several times as much as the grade.
 */
export const CALLS_AFTER_MARK_MAX = 20_000;

/** The budget of `Call.affords`: the items that a run has at its start, and those that each request adds. */
const [ITEMS_AT_START, ITEMS_PER_REQUEST] = [1_000_000, 100];

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

export type AnyContract = (call: Call, ...args: unknown[]) => void;

/** Whether the checks end at this break of a clause, which then stays marked. See `SeenClause` for the arguments. */
export type EndsAt = (text: string, callsBefore: number) => boolean;

/** A function of the solution that has a contract. */
export interface CheckedFunction {
  /** `persistReady`, or `StandaloneStorage.write`. */
  readonly name: string;
  readonly contract: AnyContract;
  place(): Place;
  /** The instrumented code of the function, or of the class for a constructor. Only `Monitor.started` needs it. */
  readonly text?: string;
  /** Is told each time that a clause of this function becomes the marked one. */
  readonly watcher?: Pick<CodeWatcher, 'brokeClause'> | undefined;
}

interface Watch {
  readonly method: string;
  readonly listen: (effect: Effect, ...args: unknown[]) => void;
}

export class Monitor {
  /** The marked clause, and then the line of its effect, if it has one. Empty while all clauses hold. */
  clues: readonly Clue[] = [];
  examNote: NoteOfCall | undefined;
  /** The call that has broken the clause. It is known only if `started` is called. */
  brokenCall: SolutionCall | undefined;
  /** The text of the marked clause, and its case. A case begins when the test creates a node, a store or a peer. */
  marked: { readonly text: string; readonly caseNumber: number } | undefined;
  /** All broken clauses by their texts, the oldest first. */
  readonly broken = new Map<string, SeenClause>();
  /** How often any clause has not held. */
  breaks = 0;
  /** How many calls of each checked function have been judged to their end. */
  readonly judgedCalls: Record<string, number> = {};
  /** The number of further calls that are checked. */
  callsLeft = Infinity;
  /** See `Call.affords`. */
  itemsLeft = ITEMS_AT_START;
  /**
   * What contracts have thrown. They read values of the solution, so that is no mistake unless the solution is correct.
   */
  readonly errors: unknown[] = [];
  readonly watches = new Map<unknown, Set<Watch>>();
  /** See `Call.memory`. */
  readonly memories = new Map<() => unknown, unknown>();
  /** The innermost checked call on the current stack. */
  running: CheckedCall | undefined;
  /** The place at which the solution has last read a member of an object. */
  lastMember: (() => Place) | undefined;
  /** The number of calls of each function so far, by its offset and file. */
  private readonly calls = new Map<string, number>();
  private isInContract = false;

  /** @param endsAt Default: at no clause */
  constructor(
    readonly endsAt: EndsAt = () => false,
    readonly overlooked: Overlooked = [],
  ) {}

  get isDone(): boolean {
    return this.callsLeft === 0;
  }

  /** Wraps a function. The result behaves like the original. */
  checked(checked: CheckedFunction, original: AnyFunction): AnyFunction {
    const invoke = (self: unknown, args: unknown[]): unknown => {
      if (this.isDone) return original.apply(self, args);
      this.callsLeft--;
      const call = new CheckedCall(this, checked, self, this.running);
      this.attempt(() => (call.examState = readCallState(args)));
      this.attempt(() => checked.contract(call, ...args));
      this.running = call;
      try {
        return call.run(() => original.apply(self, call.replaced(args)));
      } finally {
        this.running = call.caller;
      }
    };
    return function (...args) {
      return invoke(this, args);
    };
  }

  /** See `Hooks.started`. A contract can read a getter of the solution, but a run without contracts lacks that call. */
  started(file: string, offset: number): void {
    if (this.isInContract) return;
    const key = `${offset} ${file}`;
    const number = (this.calls.get(key) ?? 0) + 1;
    this.calls.set(key, number);
    this.running?.started({ file, offset, number });
  }

  /** See `Hooks.member`. */
  member(target: unknown, place: () => Place): unknown {
    this.lastMember = place;
    if (!this.watches.has(target)) return target;
    const get = (_: unknown, method: string): unknown => {
      const value: unknown = Reflect.get(target as object, method);
      if (typeof value !== 'function') return value;
      const apply = (_: unknown, __: unknown, args: unknown[]): unknown => {
        const effect = new WatchedEffect(this, method, place);
        // A method that was bound in one call can run in a later one.
        for (const watch of [...(this.watches.get(target) ?? [])])
          if (watch.method === method) this.attempt(() => watch.listen(effect, ...args));
        return effect.run(() => value.apply(target, effect.replaced(args)));
      };
      return new Proxy(value, { apply });
    };
    // The target of the proxy is empty, because a proxy of a frozen object cannot replace its methods.
    return new Proxy(
      {},
      {
        get,
        set: (_, name, value) => Reflect.set(target as object, name, value),
        deleteProperty: (_, name) => Reflect.deleteProperty(target as object, name),
      },
    );
  }

  /** Runs code of a contract, which must never disturb the solution. */
  attempt(check: () => void): void {
    const wasInContract = this.isInContract;
    this.isInContract = true;
    try {
      if (!this.isDone) check();
    } catch (error) {
      this.errors.push(error);
    } finally {
      this.isInContract = wasInContract;
    }
  }
}

class WatchedEnding implements Ending<unknown> {
  protected readonly returned: ((result: unknown) => void)[] = [];
  private readonly thrown: ((error: unknown) => void)[] = [];
  private standIns: Map<unknown, unknown> | undefined;
  private standInFor: ((result: unknown) => unknown) | undefined;

  constructor(protected readonly monitor: Monitor) {}

  onReturn(check: (result: unknown) => void): void {
    this.returned.push(check);
  }

  onThrow(check: (error: unknown) => void): void {
    this.thrown.push(check);
  }

  replaceArgument(argument: unknown, standIn: unknown): void {
    (this.standIns ??= new Map()).set(argument, standIn);
  }

  replaceResult(standInFor: (result: unknown) => unknown): void {
    this.standInFor = standInFor;
  }

  replaced(args: unknown[]): unknown[] {
    return this.standIns === undefined ? args : args.map((argument) => this.standIns!.get(argument) ?? argument);
  }

  /** The checks of a promise run before the code that awaits it, because they are its first reaction. */
  run(original: () => unknown): unknown {
    let result: unknown;
    try {
      result = original();
    } catch (error) {
      this.end(this.thrown, error);
      throw error;
    }
    if (result instanceof Promise)
      result.then(
        (value) => this.end(this.returned, value),
        (error) => this.end(this.thrown, error),
      );
    else {
      this.end(this.returned, result);
      if (this.standInFor !== undefined && result) this.monitor.attempt(() => (result = this.standInFor!(result)));
    }
    return result;
  }

  protected end(checks: readonly ((value: unknown) => void)[], value: unknown): void {
    for (const check of checks) this.monitor.attempt(() => check(value));
  }
}

class WatchedEffect extends WatchedEnding implements Effect {
  constructor(
    monitor: Monitor,
    readonly method: string,
    private readonly locate: () => Place,
  ) {
    super(monitor);
  }

  get place(): Place {
    return this.locate();
  }
}

class CheckedCall extends WatchedEnding implements Call {
  examState: CallState = WITHOUT_NODE;
  readonly overlooked = this.monitor.overlooked;
  private describe = (): string => '';
  /** The first error of a watched method. It decides what is right from then on, so it counts as an input. */
  private watchedError: { readonly method: string; readonly error: unknown } | undefined;
  private hasPrecondition = true;
  /** If the monitor has counted more breaks than these, those of this call are echoes. */
  private knownBreaks = this.monitor.breaks;
  private start: SolutionCall | undefined;
  /** The clue with which this call was marked, and the description of the input that it is about. */
  private ownMark: { readonly clue: BrokenClause; readonly describe: () => string } | undefined;
  private readonly watches: [target: object, watch: Watch][] = [];

  constructor(
    monitor: Monitor,
    private readonly checked: CheckedFunction,
    readonly self: unknown,
    readonly caller: CheckedCall | undefined,
  ) {
    super(monitor);
  }

  /** Other functions can start before the checked one: those that compute its default arguments, or fields. */
  started(call: SolutionCall): void {
    if (this.start === undefined && this.checked.text?.includes(startHook(call.offset)) === true) this.start = call;
  }

  memory<Memory>(create: () => Memory): Memory {
    const { memories } = this.monitor;
    if (!memories.has(create)) memories.set(create, create());
    return memories.get(create) as Memory;
  }

  affords(items: number): boolean {
    this.monitor.itemsLeft += ITEMS_PER_REQUEST;
    if (items > this.monitor.itemsLeft) return false;
    this.monitor.itemsLeft -= items;
    return true;
  }

  given(describe: () => string): void {
    this.describe = describe;
  }

  expect(clause: Clause, values: Values, effect?: Effect): void {
    const holds = Object.values(values).every(([expected, yours]) => equalValues(expected, yours));
    this.check(holds, clause, () => values, effect);
  }

  check(holds: boolean, clause: Clause, values: () => Values, effect?: Effect): void {
    const { monitor, checked } = this;
    if (holds || !this.hasPrecondition || monitor.isDone) return;
    if (clause.detail !== undefined && this.overlooked.includes(clause.detail)) return;
    const { corrupts = false } = clause;
    const isEcho = !corrupts && monitor.breaks > this.knownBreaks;
    monitor.breaks++;
    // A needless write or sync leaves no wrong value, so a further break of the same call is another, worse mistake.
    if (clause.courseRule === 'twoWrites') this.knownBreaks++;

    const what = `${checked.name} ${clause.broken}`;
    const text = clauseText({ claim: what });
    const known = monitor.broken.get(text);
    const movesMark = monitor.marked?.text === text ? monitor.marked.caseNumber !== milestones.subjects : corrupts;
    if (corrupts) monitor.callsLeft = 0;
    if (isEcho && text !== monitor.marked?.text) this.addToMark(clause);
    if (known !== undefined && (isEcho || !(known.isEcho || movesMark))) return;
    const callsBefore = monitor.judgedCalls[checked.name] ?? 0;
    if (!isEcho) {
      this.mark(clause, values(), effect);
      monitor.marked = { text, caseNumber: milestones.subjects };
      checked.watcher?.brokeClause?.(what);
      monitor.callsLeft = corrupts || monitor.endsAt(text, callsBefore) ? 0 : CALLS_AFTER_MARK_MAX;
    }
    monitor.broken.delete(text);
    monitor.broken.set(text, { text, name: checked.name, place: checked.place(), callsBefore, isEcho });
  }

  private mark({ broken, hint, exam, courseRule, section }: Clause, values: Values, effect: Effect | undefined): void {
    const claim = `\`${this.checked.name}\` ${broken}`;
    const clause = { given: this.describeInputs(), comparison: comparisonOf(values), hint };
    const place = this.checked.place();
    const links = { ...(courseRule && { courseRule }), ...(section && { section }) };
    const clue: BrokenClause = { kind: 'clause', claim, place, ...clause, ...links };
    this.ownMark = { clue, describe: this.describe };
    this.monitor.examNote = exam && { ...exam, ...this.examState };
    this.monitor.brokenCall = this.start;
    this.monitor.clues = [
      clue,
      ...(effect === undefined
        ? []
        : [{ kind: 'fact' as const, claim: `This is the call of \`${effect.method}\`.`, place: effect.place }]),
    ];
  }

  /** Names a second broken clause beside the mark, if the mark is about another input of this call. */
  private addToMark({ broken }: Clause): void {
    const { monitor, ownMark } = this;
    if (ownMark === undefined || monitor.clues[0] !== ownMark.clue || ownMark.describe === this.describe) return;
    monitor.clues = monitor.clues.with(0, { ...ownMark.clue, alsoBroken: broken });
  }

  private describeInputs(): string {
    const given = shorten(this.describe(), GIVEN_MAX);
    if (this.watchedError === undefined) return given;
    const { method, error } = this.watchedError;
    return `${given} \`${method}\` threw ${error instanceof TypeKVError ? error.code : 'an error'}.`.trimStart();
  }

  requires(holds: boolean, clause?: Clause, values = (): Values => ({})): void {
    if (clause !== undefined && this.hasPrecondition) this.caller?.check(holds, clause, values);
    this.hasPrecondition &&= holds;
  }

  watch(target: object, method: string, listen: unknown): void {
    const { watches } = this.monitor;
    const watch: Watch = {
      method,
      listen: (effect, ...args) => {
        effect.onThrow((error) => (this.watchedError ??= { method, error }));
        (listen as AnyFunction)(effect, ...args);
      },
    };
    watches.set(target, (watches.get(target) ?? new Set()).add(watch));
    this.watches.push([target, watch]);
  }

  follow(result: object, name: PropertyKey, contract: (later: Call) => void): void {
    const original: unknown = Reflect.get(result, name);
    if (typeof original !== 'function' || !this.hasPrecondition) return;
    const withGiven = (later: Call): void => {
      later.given(this.describe);
      contract(later);
    };
    const checked = { ...this.checked, contract: withGiven, text: functionSource(original) };
    Reflect.set(result, name, this.monitor.checked(checked, original as AnyFunction));
  }

  standIn<Target extends object>(target: Target, listeners: object): Target {
    const { monitor } = this;
    const get = (_: unknown, method: string): unknown => {
      const value: unknown = Reflect.get(target, method);
      if (typeof value !== 'function') return value;
      if (!Object.hasOwn(listeners, method)) return value.bind(target);
      const place = monitor.lastMember ?? (() => this.checked.place());
      return (...args: unknown[]) => {
        const effect = new WatchedEffect(monitor, method, place);
        monitor.attempt(() => Reflect.get(listeners, method)(effect, ...args));
        return effect.run(() => value.apply(target, effect.replaced(args)));
      };
    };
    return new Proxy<Target>({ ...target }, { get });
  }

  protected override end(checks: readonly ((value: unknown) => void)[], value: unknown): void {
    const { watches, judgedCalls } = this.monitor;
    for (const [target, watch] of this.watches) {
      watches.get(target)?.delete(watch);
      if (watches.get(target)?.size === 0) watches.delete(target);
    }
    super.end(checks, value);
    // A call that throws usually skips its checks.
    const isJudged = checks === this.returned || checks.length > 0;
    const { name } = this.checked;
    if (isJudged && this.hasPrecondition && !this.monitor.isDone) judgedCalls[name] = (judgedCalls[name] ?? 0) + 1;
  }
}

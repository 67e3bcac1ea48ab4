/** What the author of a contract uses. `README.md` has the rules, and an example. */
import type { Place } from '#harness/report/story/clue';
import type { CourseRule } from '#harness/verdict/course-rules';
import type { Detail, Overlooked } from '#harness/verdict/detail';

/** One promise of a doc comment. */
export interface Clause {
  /** What the function did instead. It continues the function's name: `did not store an entry`. */
  readonly broken: string;
  /** A question about this clause that does not give the solution away. */
  readonly hint: string;
  /** Exams prefer the clauses that have a note. Omit it for a chore, or for a detail that teaches nothing. */
  readonly exam?: ExamNote;
  /** Set it if each way to break the clause breaks this rule. Otherwise use `underCourseRule`. */
  readonly courseRule?: CourseRule;
  /** The section that the failure links to instead of that of its property: `lab5c#leaving-automatically`. */
  readonly section?: string;
  /** Set it if each way to break the clause is this detail. A test that overlooks the detail ignores the clause. */
  readonly detail?: Detail;
  /** Set it if correct calls break their clauses in the state that this mistake leaves. The checks end at it. */
  readonly corrupts?: boolean;
}

/** The clause for one call. It names the rule only if the call `isAboutRule`, and not about another mistake. */
export function underCourseRule(clause: Clause, courseRule: CourseRule, isAboutRule: boolean): Clause {
  return isAboutRule ? { ...clause, courseRule } : clause;
}

/** What an exam says about a clause. Each text must fit every way in which the clause can be broken. */
export interface ExamNote {
  readonly rule: string;
  /**
   * What goes wrong in a real system if the clause is broken. Omit it unless it follows from every wrong value that
   * breaks the clause. The key then states only what the run has shown.
   */
  readonly harm?: string;
  /**
   * Asks for the expected values. Omit it unless `Call.given` and the values from before the call decide them without
   * revealing them. Opposite clauses have the same question.
   */
  readonly question?: string;
}

/** Values by their labels, each as `[expected, yours]` or as `[expected, yours, before]`. See `showValue`. */
export type Values = Readonly<Record<string, readonly [expected: unknown, yours: unknown, before?: unknown]>>;

/** Runs before a function, with its arguments. It must not change them, and must not call the solution. */
export type Contract<Called> = Called extends (...args: infer Arguments) => infer Result
  ? (call: Call<Awaited<Result>>, ...args: Arguments) => void
  : never;

/** The contracts of a module's functions, or of the methods of a class. That of a constructor is named `construct`. */
export type Contracts<Module> = {
  readonly [Name in keyof Module]?: Module[Name] extends abstract new (...args: infer Arguments) => infer Instance
    ? Contracts<Instance & { construct(...args: Arguments): Instance }>
    : Contract<Module[Name]>;
};

/**
 * The key of a contract for each exported function that has none under its name. A solution may move the work of a stub
 * to a function of its own, which the contract recognizes by its arguments.
 */
export const OTHER_FUNCTIONS = '*';

/** How a call ends. If it returns a promise, that is when the promise settles. */
export interface Ending<Result> {
  onReturn(check: (result: Result) => void): void;
  onThrow(check: (error: unknown) => void): void;
  /** The function gets `standIn` instead of `argument`. See `Call.standIn`. */
  replaceArgument<Argument>(argument: Argument, standIn: Argument): void;
  /** The caller gets a stand-in instead of the result. A promise is never replaced. */
  replaceResult(standInFor: (result: Result) => Result): void;
}

/** One call of a function of the solution. */
export interface Call<Result = unknown> extends Ending<Result> {
  /** The value of `this`. */
  readonly self: unknown;
  /** The innermost checked call that was on the stack when this one began. */
  readonly caller: Call | undefined;
  /** The details that the running test overlooks. No clause may blame them. */
  readonly overlooked: Overlooked;
  /** Returns the same result of `create` to all calls of a run, for rules that relate calls without a common object. */
  memory<Memory>(create: () => Memory): Memory;
  /**
   * Whether the contract may copy and compare this many items of a list that can grow with each call. A run has a
   * budget for such work, so that its time stays linear in its calls. Only thousands of calls on a long list use it up.
   * A short list is then still compared at each call, and a long one at intervals.
   */
  affords(items: number): boolean;
  /**
   * Sets the sentences that say what the function got: `It got entries [4@3].`
   * @param describe is called only if a clause is broken, so it must use copies of values that the function changes
   */
  given(describe: () => string): void;
  /** The clause is broken unless each value equals the expected one. The table shows all values. */
  expect(clause: Clause, values: Values, effect?: Effect): void;
  /** The clause is broken unless `holds`. For clauses that allow several results: `{ next: ['at most 5', 7] }`. */
  check(holds: boolean, clause: Clause, values: () => Values, effect?: Effect): void;
  /**
   * States a precondition. If it does not hold, the function has promised nothing, and this call is not checked. If a
   * function with a contract has made the call, that function has broken the clause.
   */
  requires(holds: boolean, clause?: Clause, values?: () => Values): void;
  /**
   * Until the call ends, `listen` runs before each call of `target[method]` in the solution's code. It does not see the
   * calls that given code makes.
   */
  watch<Target extends object, Name extends keyof Target & string>(
    target: Target,
    method: Name,
    listen: Listener<Target[Name]>,
  ): void;
  /**
   * Gives a contract to a function that the call has returned in `result[name]`, such as `afterWrite`. It runs at each
   * later call of that function, and its clauses blame this function.
   */
  follow<Returned extends object>(result: Returned, name: keyof Returned, contract: (later: Call) => void): void;
  /**
   * Returns an object that behaves like `target`, and runs a listener before each call of a method, whoever makes that
   * call, and even after this call has ended. If concurrent calls share an object, each sees only its own use of it.
   */
  standIn<Target extends object>(
    target: Target,
    listeners: { readonly [Name in keyof Target]?: Listener<Target[Name]> },
  ): Target;
}

export type Listener<Method> = Method extends (...args: infer Arguments) => infer Result
  ? (effect: Effect<Awaited<Result>>, ...args: Arguments) => void
  : never;

/** A watched call of a method. If a clause is checked with it, the failure also shows the line that made this call. */
export interface Effect<Result = unknown> extends Ending<Result> {
  readonly method: string;
  readonly place: Place;
}

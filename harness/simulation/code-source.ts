import type { ModuleName, Modules } from './modules';

/** The source of the stores' code. */
export interface CodeSource {
  /** Creates the modules of one store. They share no state with any other store or run. */
  instance(watcher: CodeWatcher): ModuleScope;
  /** Whether the code has the part in this folder, such as `lab5b`. Default: it has every part. */
  hasPart?(folder: string): boolean;
  /** The source line of a stack frame in `file`; `undefined` if the file is not the solution's. Default: none is. */
  locate?(file: string, frame: Frame): SourceLine | undefined;
}

/** A stack frame, as V8's stack trace API gives it. Lines and columns count from 1, in the compiled code. */
export interface Frame {
  getScriptNameOrSourceURL(): string | null | undefined;
  getLineNumber(): number | null;
  getColumnNumber(): number | null;
}

export interface SourceLine {
  /** Relative to the current folder if the file is in it, and otherwise absolute. */
  readonly file: string;
  readonly line: number;
  /** The innermost named function or method around the line, without its class. Empty if there is none. */
  readonly by: string;
  /** Whether that function decides nothing itself; see `NamedFunction.isHelper`. */
  readonly isInHelper?: boolean;
}

export interface ModuleScope {
  /** The exports of a module by its name, `#cluster/raw-node` or `#labs/lab1/raw-api`. */
  load<Name extends ModuleName>(name: Name): Modules[Name];
  /** For a module that `Modules` does not list, such as one of an instructor's own lab. Nothing checks the type. */
  load<Exports>(name: string): NoInfer<Exports>;
  /**
   * Runs a synchronous call that uses only these modules. Nobody has to use it, but then a module can print for this
   * store although all stores share it.
   */
  readonly within?: (<Result>(call: () => Result) => Result) | undefined;
  /** The solution's modules that were loaded so far, except for shared ones. Only the grader's loader knows them. */
  readonly solutionModules?: (() => readonly SolutionModule[]) | undefined;
}

export interface SolutionModule {
  readonly exports: object;
  /** The function into which its file was compiled. */
  readonly run: object;
}

/** A moment at which one instance of the code runs. */
export interface Moment {
  /** Virtual milliseconds since the start of the run. */
  readonly atMs: number;
  /** See `ScenarioContext.lastPart`. */
  readonly part: number;
  /** Returns false as soon as the instance's node has crashed. */
  readonly isAlive: () => boolean;
}

/** Receives the console output of a solution's code, and reports of its forbidden calls. */
export interface CodeWatcher {
  /** The code used something that would make a run irreproducible. `message` names the replacement. */
  forbidden(message: string): void;
  /** A function of the code has broken a clause of its contract. */
  brokeClause?(what: string): void;
  /** The current moment of the run. Only a watcher that `runScenario` has created knows it. */
  moment?(): Moment;
  /** The code wrote a line to its console. */
  output(line: string): void;
  /** If this returns false, the console neither formats the next line nor calls `output`. Default: true. */
  wantsOutput?(): boolean;
  /**
   * Returns the exports of a module for everyone who imports it, except for imports within the solution. It is called
   * once per module and instance. See `harness/simulation/changes/`. Default: `exports`.
   */
  replaceModule?: ((name: string, exports: object) => object) | undefined;
}

import { basename, sep } from 'node:path';

import { checkedFolders, contractsOf } from '#grader/catalogue/contracts';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { findEndlessWait } from '#grader/diagnosis/waits/endless-wait';
import { watchGivenWaits } from '#grader/diagnosis/waits/given-waits';
import { WAIT_HOOKS } from '#grader/diagnosis/waits/instrument-waits';
import { PendingWaits } from '#grader/diagnosis/waits/pending-waits';
import type { CheckedCalls, PartFolders } from '#grader/worker/task';
import { type LineClue, type Place, clauseText } from '#harness/report/story/clue';
import { type RunOptions, runScenario } from '#harness/scenario/run-scenario';
import type { CodeSource, CodeWatcher } from '#harness/simulation/code-source';
import type { TraceEvent } from '#harness/trace/trace';
import { functionSource } from '#harness/workers/function-source';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { type CompileOptions, type CompiledModule, compileModule, wrapModule } from '#harness/workers/loader/compile';
import { toJavaScript } from '#harness/workers/loader/javascript';
import { namedFunctions } from '#harness/workers/loader/named-functions';
import { showPath } from '#harness/workers/loader/show-path';

import { OTHER_FUNCTIONS } from './contract';
import { HOOKS, type Hooks, type InstrumentOptions, instrument } from './instrument';
import { type AnyContract, type EndsAt, Monitor } from './monitor';
import type { SolutionCall } from './solution-calls';

export interface CheckedRun extends CheckedCalls {
  /** See `Monitor.errors`. */
  readonly errors: readonly unknown[];
  /** See `Monitor.brokenCall`, and `InstrumentOptions.countsCalls`. */
  readonly brokenCall: SolutionCall | undefined;
  /** See `findEndlessWait`. A run that has ended early has none. */
  readonly wait: LineClue | undefined;
  /** Unless the run has ended early, it equals the hash of the run without contracts. */
  readonly traceHash: string;
  /** Empty unless events are kept. A note of the kind `clause` says where the marked clause broke. */
  readonly trace: readonly TraceEvent[];
}

type Members = Record<string, unknown>;
type Class = new (...args: unknown[]) => object;
/** @param written the function or class of the solution, if `original` only calls it */
type Wrap = (name: string, contract: unknown, original: unknown, written?: unknown) => unknown;

/** Runs tests on a solution whose calls are checked against the contracts. */
export class CheckedSolution {
  private monitor = new Monitor();
  private waits = new PendingWaits();
  private readonly code: CodeSource;
  /** The folders whose contracts hold in the current run. */
  private checkedFolders: readonly string[] = [];
  private used = new Set<string>();
  /** The number of modules that are being loaded. Loading a module does not count as using it. */
  private loading = 0;
  /** The watcher of the actor that has last loaded a module. Each actor has its own copy of a function. */
  private watcher: CodeWatcher | undefined;

  /** @param newLoader creates the loader of the solution, with the given compiler */
  constructor(
    private readonly folders: PartFolders,
    newLoader: (compile: typeof compileModule) => CodeSource,
    private readonly options: InstrumentOptions = {},
  ) {
    const loader = newLoader((options) => this.compile(options));
    this.code = {
      hasPart: (folder) => loader.hasPart?.(folder) ?? true,
      instance: (watcher) => {
        const scope = loader.instance(watcher);
        const load = (name: string): never => {
          this.watcher = watcher;
          return scope.load<never>(name);
        };
        return { load };
      },
    };
  }

  async run(
    test: SimulatedTest,
    options: Pick<RunOptions, 'seed' | 'variation' | 'onStart' | 'beats' | 'keptMax' | 'onlyPath'> & {
      readonly keepEvents?: boolean;
      /** The run also ends after this number of events. */
      readonly maxEvents?: number;
      /**
       * Whether the run ends at the clause with this text. Default: a scripted test continues, and any other ends at
       * its first broken clause, because it may run for a long time before the harm shows.
       */
      readonly endsAt?: EndsAt | undefined;
      /** Whether the run continues to its failure when the checks have ended. Default: false. */
      readonly runsToEnd?: boolean;
    },
  ): Promise<CheckedRun> {
    const monitor = (this.monitor = new Monitor(options.endsAt ?? (() => test.method !== 'scripted'), test.overlooked));
    this.checkedFolders = checkedFolders(test.part);
    const used = (this.used = new Set());
    const waits = (this.waits = new PendingWaits());
    let eventsLeft = options.maxEvents ?? Infinity;
    const afterEvent = (): boolean => (monitor.isDone && options.runsToEnd !== true) || --eventsLeft <= 0;
    const run = await runScenario(test, { keepEvents: false, ...options, code: this.code, afterEvent });
    const { traceHash, trace: events } = run;
    const { clues, examNote, errors, brokenCall, judgedCalls } = monitor;
    const seen = { broken: [...monitor.broken.values()], judgedCalls };
    const isMarked = (claim: string): boolean => clauseText({ claim }) === clauseText(clues[0]!);
    const note = events.findLast(({ kind, data }) => kind === 'clause' && isMarked(data.what));
    const trace = events.filter((event) => event.kind !== 'clause' || event === note);
    const wait = findEndlessWait(waits, run);
    return { clues, seen, examNote, wait, used: [...used], errors, brokenCall, traceHash, trace };
  }

  private compile(options: CompileOptions): CompiledModule {
    // This also refuses the globals that a solution may not use.
    const plain = compileModule(options);
    if (!options.restricted) return this.withGivenWaits(options.file, plain);
    const { file, source, isAssumed } = options;
    const [folder] = Object.entries(this.folders).find(([, path]) => file.startsWith(path + sep)) ?? [];
    const contracts = this.contractsFor(folder, file);
    const code = toJavaScript(file, source);
    const placeAt = (place: CodePlace | undefined): Place => {
      const { line = 1, by = '' } = (place && plain.lines.at(place)) ?? {};
      return { file: showPath(file).replaceAll('\\', '/'), line, function: by };
    };
    const wrappers = new WeakSet<object>();
    const wrap: Wrap = (name, contract, original, written = original) => {
      if (
        !this.checkedFolders.includes(folder!) ||
        typeof original !== 'function' ||
        typeof contract !== 'function' ||
        wrappers.has(original)
      )
        return original;
      const own = name.split('.').at(-1)!;
      const place = (): Place => {
        const named = namedFunctions(code).filter((each) => each.name === own);
        // The getter of an export has the same name. It comes first, and in a browser it has no line of the source.
        return { ...placeAt((named.find(({ isHelper }) => !isHelper) ?? named.at(-1))?.start), function: own };
      };
      const text = functionSource(written);
      const checked = { name, contract: contract as AnyContract, place, text, watcher: this.watcher };
      const wrapper = this.monitor.checked(checked, original as never);
      wrappers.add(wrapper);
      return wrapper;
    };
    const hooks: Hooks = Object.freeze({
      checked: (name, original) => wrap(name, contracts[name], original),
      member: (target, line, column) => {
        if (folder !== undefined && this.loading === 0 && !this.monitor.isDone) this.used.add(folder);
        return this.monitor.member(target, () => placeAt({ line, column }));
      },
      started: (offset) => this.monitor.started(file, offset),
    } satisfies Hooks);
    const body = instrument(code, Object.keys(contracts), { ...this.options, recordsWaits: true });
    const { run } = wrapModule({
      file,
      isAssumed,
      code: body,
      parameters: [...plain.parameters, WAIT_HOOKS],
      variables: { [HOOKS]: hooks },
    });
    return {
      ...plain,
      run: (exports, require, module, ...capabilities) => {
        // A student cannot open a file of an assumed part, so its waits belong to no run.
        const waitHooks = (isAssumed ? new PendingWaits() : this.waits).hooks(this.watcher!, placeAt);
        this.loading++;
        try {
          run(exports, require, module, ...capabilities, waitHooks);
        } finally {
          this.loading--;
        }
        wrapExports(module as { exports: Members }, contracts, wrap);
      },
    };
  }

  private withGivenWaits(file: string, plain: CompiledModule): CompiledModule {
    const run: CompiledModule['run'] = (exports, ...others) => {
      plain.run(exports, ...others);
      watchGivenWaits(file, exports, this.waits);
    };
    return { ...plain, run };
  }

  private contractsFor(folder: string | undefined, file: string): Members {
    const contracts = folder === undefined ? undefined : contractsOf(folder, basename(file).toLowerCase());
    return (contracts ?? {}) as Members;
  }
}

/** Wraps what `instrument` cannot replace: the methods of classes, and functions that are exported from other files. */
function wrapExports(module: { exports: Members }, contracts: Members, wrap: Wrap): void {
  for (const name of Object.keys(OTHER_FUNCTIONS in contracts ? module.exports : contracts)) {
    const exported = module.exports[name];
    if (typeof exported !== 'function') continue;
    const isClass = /^class\b/.test(functionSource(exported));
    const contract = contracts[name] ?? (isClass ? undefined : contracts[OTHER_FUNCTIONS]);
    const wrapped =
      typeof contract === 'object'
        ? wrapClass(name, exported as Class, contract as Members, wrap)
        : wrap(name, contract, exported);
    // Another file may read an exported variable later, so the exports are copied only if they cannot be changed.
    if (wrapped !== exported && !Reflect.set(module.exports, name, wrapped))
      module.exports = { __esModule: true, ...module.exports, [name]: wrapped };
  }
}

function wrapClass(name: string, original: Class, { construct, ...methods }: Members, wrap: Wrap): Class {
  const wrapMethods = (owner: Members): Members => {
    for (const [method, contract] of Object.entries(methods)) {
      const wrapped = wrap(`${name}.${method}`, contract, owner[method]);
      if (wrapped !== owner[method]) Reflect.set(owner, method, wrapped);
    }
    return owner;
  };
  wrapMethods(original.prototype as Members);
  if (construct === undefined) return original;
  // An instance can have methods of its own: fields whose values are arrow functions.
  function instantiate(this: Class, ...args: unknown[]): object {
    return wrapMethods(Reflect.construct(original, args, this) as Members);
  }
  const create = wrap(`${name}.constructor`, construct, instantiate, original) as typeof instantiate;
  return new Proxy(original, { construct: (_, args, newTarget) => create.apply(newTarget as Class, args) });
}

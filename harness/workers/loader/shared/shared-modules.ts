import { types } from 'node:util';

import type { CodeWatcher } from '#harness/simulation/code-source';
import type { Capabilities } from '#harness/workers/loader/capabilities';
import { toJavaScript, withoutTypes } from '#harness/workers/loader/javascript';
import { loadTool } from '#harness/workers/loader/load-tool';
import type { ModuleText } from '#harness/workers/loader/module-resolver';
import { showPath } from '#harness/workers/loader/show-path';
import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import { cached } from '#harness/workers/loader/source-cache';

import { type InstanceListener, frozenInstance } from './frozen-instances';
import type * as ModuleStateFile from './module-state';
import type { ModuleState, Obstacle } from './module-state';
import { onlyReads } from './tables';

export interface ModuleSource {
  read(file: string): ModuleText;
  /** The file that an import means, or else the exports that the host has for it. */
  resolve(name: string, importer: string): { readonly file: string } | { readonly exports: unknown };
}

/** The only state of this module is the run to which it reports. No store can read that. */
const COVERAGE = '#cluster/coverage';

const WITHOUT_STATE: ModuleState = { imports: [], names: [], exportedTables: [], importUses: [] };

/** A file is worth a line of advice if it has been loaded this often. */
const MANY_LOADS = 1_000;

const VOID_RUN = 'The run is repeated with fewer shared modules.';

/** Decides which modules the stores of one loader share. A run is **void** if such a decision is revoked during it. */
export class SharedModules {
  /** A process has one run at a time. */
  private static running: SharedModules;
  private static readonly listener: InstanceListener = {
    assigned: (file, name) => SharedModules.running.exclude(file, { what: `an assignment to a member of \`${name}\`` }),
    usedConsole(file, method, values) {
      const { running } = SharedModules;
      const isLoading = running.loading.size > 0;
      if (isLoading || running.caller === undefined) {
        running.exclude(file, { what: 'its output' });
        // Each instance would print this line, so this one must not be kept.
        if (isLoading) throw new ForbiddenCall(VOID_RUN);
        return;
      }
      const console = running.caller('console') as Record<string, (...values: unknown[]) => void>;
      console[method]!(...values);
    },
  };

  /** The exports by file; `undefined` if each store needs its own. */
  private readonly decided = new Map<string, object | undefined>();
  private readonly loading = new Set<string>();
  /** The files of the solution that have been loaded in any way. */
  private readonly states = new Map<string, ModuleState>();
  private readonly obstacles = new Map<string, Obstacle & { readonly file: string }>();
  private readonly loads = new Map<string, number>();
  private watcher: CodeWatcher | undefined;
  /** The globals of the store whose code runs, if that is known. */
  private caller: Capabilities | undefined;
  private isVoid = false;

  constructor(private readonly source: ModuleSource) {}

  /** Is called for each new instance of the code. It ends a void exploration, which has few events. */
  begin(watcher: CodeWatcher): void {
    SharedModules.running = this;
    this.watcher = watcher;
    if (this.isVoid) throw new ForbiddenCall(VOID_RUN);
  }

  /** Repeats a run until it is not void. Each repetition shares at least one module less. */
  async untilValid<Result>(run: () => Promise<Result>): Promise<Result> {
    for (;;) {
      this.isVoid = false;
      this.loads.clear();
      const result = await run().finally(() => (this.watcher = undefined));
      if (!this.isVoid) return result;
    }
  }

  /** See `ModuleScope.within`. */
  within<Result>(caller: Capabilities, call: () => Result): Result {
    const outer = this.caller;
    this.caller = caller;
    try {
      return call();
    } finally {
      this.caller = outer;
    }
  }

  /** The place and the reason, if the last run has loaded a file of the solution again and again. */
  get reloaded(): { readonly place: string; readonly what: string } | undefined {
    const [, obstacle] = [...this.obstacles].find(([file]) => (this.loads.get(file) ?? 0) >= MANY_LOADS) ?? [];
    if (obstacle === undefined) return undefined;
    const { file, line, what } = obstacle;
    return { place: line === undefined ? showPath(file) : `${showPath(file)}:${line}`, what };
  }

  /** The exports that all stores can use; `undefined` if each needs its own instance of the module. */
  find(file: string): object | undefined {
    // What modules in a cycle see depends on which of them loads first.
    if (this.loading.has(file)) return void this.exclude(file, { what: 'a cycle of imports' });
    if (!this.decided.has(file)) this.decided.set(file, this.tryToShare(file));
    const exports = this.decided.get(file);
    if (exports === undefined && this.states.has(file)) this.loads.set(file, (this.loads.get(file) ?? 0) + 1);
    return exports;
  }

  private tryToShare(file: string): object | undefined {
    this.loading.add(file);
    try {
      return this.share(this.source.read(file));
    } catch (error) {
      const message = types.isNativeError(error) ? ` (${error.message})` : '';
      this.exclude(file, { what: `an error when TypeKV loaded it once for all nodes${message}` });
      // Each store then loads the module itself, and gets the error with the names of the importing files.
      return undefined;
    } finally {
      this.loading.delete(file);
    }
  }

  private share(module: ModuleText): object | undefined {
    const { file, givenName } = module;
    // The constants of `sql/` cannot all be frozen: a regular expression, for example, stores its position.
    if (givenName?.startsWith('#cluster/') === false) return undefined;
    const state = givenName === COVERAGE ? WITHOUT_STATE : analyze(module);
    if (givenName === undefined && !this.states.has(file)) this.addToSolution(file, state);
    if (state.obstacle !== undefined) return undefined;

    const findImports = (): readonly unknown[] | undefined => {
      const imported: unknown[] = [];
      for (const name of state.imports) {
        const target = this.source.resolve(name, file);
        imported.push('file' in target ? this.find(target.file) : target.exports);
        if (imported.at(-1) === undefined) return undefined;
      }
      return imported;
    };
    // A later import can exclude an earlier one, so the first pass only analyzes them.
    const imported = findImports() && findImports();
    if (imported === undefined || this.obstacles.has(file)) return undefined;
    return frozenInstance(module, state, imported, SharedModules.listener);
  }

  /** Any file of the solution can change what another exports, even if it is not shared itself. */
  private addToSolution(file: string, state: ModuleState): void {
    this.states.set(file, state);
    if (state.obstacle !== undefined) this.exclude(file, state.obstacle);
    for (const other of this.states.keys()) {
      this.checkUses(file, other);
      this.checkUses(other, file);
    }
  }

  private checkUses(importer: string, exporter: string): void {
    const { reflection, importUses } = this.states.get(importer)!;
    if (reflection !== undefined) return this.exclude(exporter, reflection, importer);
    const { exportedTables } = this.states.get(exporter)!;
    for (const [used, use, place] of importUses) {
      const mayChange = exportedTables.some(
        ({ name, table }) => (used === null || used === name) && !onlyReads(use, table),
      );
      if (mayChange) return this.exclude(exporter, place, importer);
    }
  }

  /** @param place the file that has the obstacle */
  private exclude(file: string, { line, what }: Obstacle, place = file): void {
    if (this.obstacles.has(file)) return;
    this.obstacles.set(file, { file: place, line, what });
    // The modules that import a shared module have its instance, so all decisions are made again.
    if (this.decided.get(file) === undefined) return;
    this.decided.clear();
    this.isVoid = true;
    this.watcher?.forbidden(VOID_RUN);
  }
}

function analyze({ file, source, givenName }: ModuleText): ModuleState {
  const isGiven = givenName !== undefined;
  return cached(isGiven ? 'sharing-given' : 'sharing', file, source, () => {
    try {
      return loadAnalysis().moduleState(withoutTypes(file, source), toJavaScript(file, source), isGiven);
    } catch {
      // The file runs as CommonJS, which has syntax such as `import x = require(…)`.
      const obstacle = { what: 'syntax that a standard module cannot have, such as `import x = require(…)`' };
      return { ...WITHOUT_STATE, obstacle, reflection: obstacle };
    }
  });
}

/** Loads the analysis only if a file has changed, because its parser takes long to load. */
function loadAnalysis(): typeof ModuleStateFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/shared/module-state') as typeof ModuleStateFile);
}

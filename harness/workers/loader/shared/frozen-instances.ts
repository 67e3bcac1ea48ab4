/** Keeps the frozen instances of modules for all loaders of a process. */
import { plainExports } from '#harness/typescript/plain-exports';
import { commonCapabilities } from '#harness/workers/loader/capabilities';
import { wrapModule } from '#harness/workers/loader/compile';
import { toJavaScript } from '#harness/workers/loader/javascript';
import type { ModuleText } from '#harness/workers/loader/module-resolver';
import { makeConsole } from '#harness/workers/loader/node-api/console';
import { freezeShared } from '#harness/workers/lockdown';

import { guard } from './guard';
import type { ModuleState } from './module-state';

/** Hears what a shared instance cannot do by itself. It must be the same for all loaders. */
export interface InstanceListener {
  usedConsole(file: string, method: string, values: readonly unknown[]): void;
  /** Code has tried to change the value of a top-level name. */
  assigned(file: string, name: string): void;
}

interface SharedInstance {
  /** The exports of the modules that it has imported. */
  readonly imported: readonly unknown[];
  readonly exports: object;
}

/** The instances of each file's last text. Each graded part has its own loader, but most imports are the same. */
const instances = new Map<
  string,
  Pick<ModuleText, 'source' | 'isAssumed'> & { readonly known: readonly SharedInstance[] }
>();

/** A process that grades the zoo loads many solutions. It forgets the oldest files and instances beyond these. */
const [MAX_FILES, MAX_INSTANCES] = [1_000, 8];

/** @param imported the exports for each of `state.imports` */
export function frozenInstance(
  module: ModuleText,
  state: ModuleState,
  imported: readonly unknown[],
  listener: InstanceListener,
): object {
  const { file, source, isAssumed } = module;
  const last = instances.get(file);
  const known = last?.source === source && last.isAssumed === isAssumed ? last.known : [];
  const same = known.find((instance) => instance.imported.every((each, i) => each === imported[i]));
  if (same !== undefined) return same.exports;
  const exports = instantiate(module, state, imported, listener);
  instances.set(file, { source, isAssumed, known: [...known, { imported, exports }].slice(-MAX_INSTANCES) });
  if (instances.size > MAX_FILES) instances.delete(instances.keys().next().value!);
  return exports;
}

function instantiate(
  { file, source, givenName, isAssumed }: ModuleText,
  { imports, names }: ModuleState,
  imported: readonly unknown[],
  listener: InstanceListener,
): object {
  const capabilities = { ...commonCapabilities(), console: sharedConsole(file, listener) };
  // A module that declares its own `process`, for example, cannot reach the global one.
  const globals = Object.entries(capabilities).filter(([name]) => !names.includes(name));
  const { run: topLevel } = wrapModule({
    file,
    isAssumed,
    code: `_report(() => [${names.join()}]);${toJavaScript(file, source)}`,
    parameters: ['exports', 'require', '_report', ...globals.map(([name]) => name)],
  });
  const exports = {};
  const require = (name: string): unknown => imported[imports.indexOf(name)];
  let values!: () => readonly unknown[];
  const report = (reported: typeof values) => (values = reported);
  topLevel(exports, require, report, ...globals.map(([, value]) => value));
  if (givenName === undefined) values().forEach((value, i) => guard(value, () => listener.assigned(file, names[i]!)));
  freezeShared(values());
  return freezeShared(plainExports(exports, source) as object);
}

const CONSOLE_METHODS = Object.keys(makeConsole({ forbidden: () => undefined, output: () => undefined }) as object);

function sharedConsole(file: string, listener: InstanceListener): object {
  const methods = CONSOLE_METHODS.map((name) => {
    const method = (...values: unknown[]): void => {
      if (name !== 'assert' || !values[0]) listener.usedConsole(file, name, values);
    };
    return [name, Object.freeze(method)] as const;
  });
  return Object.freeze(Object.fromEntries(methods));
}

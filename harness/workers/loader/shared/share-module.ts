import { plainExports } from '#harness/typescript/plain-exports';
import { commonCapabilities } from '#harness/workers/loader/capabilities';
import { wrapModule } from '#harness/workers/loader/compile';
import { toJavaScript, withoutTypes } from '#harness/workers/loader/javascript';
import { loadTool } from '#harness/workers/loader/load-tool';
import type { ShareModule } from '#harness/workers/loader/module-loader';
import { cached } from '#harness/workers/loader/source-cache';
import { freezeShared } from '#harness/workers/lockdown';

import type * as ModuleStateFile from './module-state';

interface SharedInstance {
  /** The exports of the modules that it has imported. */
  readonly imported: readonly unknown[];
  readonly exports: object;
}

/** The instances of each file's last text. Each graded part has its own loader, but most imports are the same. */
const instances = new Map<string, { readonly source: string; readonly known: readonly SharedInstance[] }>();

/** A process that grades the zoo loads many solutions. It forgets the oldest files and instances beyond these. */
const [MAX_FILES, MAX_INSTANCES] = [1_000, 8];

/** The only state of this module is the run to which it reports. No store can read that. */
const COVERAGE = '#cluster/coverage';

/** The one frozen instance of a module for all stores and runs, if neither it nor its imports can keep state. */
export const shareModule: ShareModule = ({ file, source, givenName }, importShared) => {
  const isGiven = givenName !== undefined;
  // The constants of `sql/` cannot all be frozen: a regular expression, for example, stores its position.
  if (isGiven && !givenName.startsWith('#cluster/')) return undefined;
  const stateless = givenName === COVERAGE ? { imports: [], names: [] } : analyze(file, source, isGiven);
  if (stateless === null) return undefined;
  const imported: unknown[] = [];
  for (const name of stateless.imports) {
    imported.push(importShared(name));
    if (imported.at(-1) === undefined) return undefined;
  }
  const last = instances.get(file);
  const known = last?.source === source ? last.known : [];
  const same = known.find((instance) => instance.imported.every((each, i) => each === imported[i]));
  if (same !== undefined) return same.exports;
  const exports = frozenInstance(file, source, stateless, imported);
  instances.set(file, { source, known: [...known, { imported, exports }].slice(-MAX_INSTANCES) });
  if (instances.size > MAX_FILES) instances.delete(instances.keys().next().value!);
  return exports;
};

function analyze(file: string, source: string, isGiven: boolean): ModuleStateFile.StatelessModule | null {
  return cached(isGiven ? 'state-given' : 'state', file, source, () =>
    loadAnalysis().statelessModule(withoutTypes(file, source), isGiven),
  );
}

function frozenInstance(
  file: string,
  source: string,
  { imports, names }: ModuleStateFile.StatelessModule,
  imported: readonly unknown[],
): object {
  const capabilities = commonCapabilities();
  const { run: instantiate } = wrapModule({
    file,
    code: `_report(() => [${names.join()}]);${toJavaScript(file, source)}`,
    parameters: ['exports', 'require', '_report', ...Object.keys(capabilities)],
  });
  const exports = {};
  const require = (name: string): unknown => imported[imports.indexOf(name)];
  let values!: () => readonly unknown[];
  const report = (reported: typeof values) => (values = reported);
  instantiate(exports, require, report, ...Object.values(capabilities));
  freezeShared(values());
  return freezeShared(plainExports(exports, source) as object);
}

/** Loads the analysis only if a file has changed, because its parser takes long to load. */
function loadAnalysis(): typeof ModuleStateFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/shared/module-state') as typeof ModuleStateFile);
}

/** The program of a store process: a store with the code of a solution, loaded in the same way as for a grade. */
import { serveStoreProcess } from '#server/store-process/serve-store-process';
import type { ProcessCode } from '#server/store-process/running-store';
import type { StoreProcessOptions } from '#server/store-process/store-messages';
import { tuneForServing } from '#server/system/tune-v8';
import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { PROJECT_ROOT } from '#grader/root';
import { type EngineCode, loadEngine } from '#operations/engine/engine-code';
import { sqlModules } from '#operations/sql/sql-code';
import type { PartFolders } from '#grader/worker/task';

const [options, folders, sqlFolders, engine] = process.argv.slice(2).map((word) => JSON.parse(word) as unknown) as [
  StoreProcessOptions,
  PartFolders,
  PartFolders | null,
  EngineCode,
];

const output = (line: string): void => void process.stdout.write(`${line}\n`);

function load(): ProcessCode {
  const loader = new ModuleLoader({
    root: PROJECT_ROOT,
    parts: new Map(Object.entries(folders)),
    requireShared: require,
    hasPlainExports: true,
  });
  const watcher = { forbidden: () => undefined, output };
  const { load: module } = loader.instance(watcher);
  return {
    load: module,
    schedulerCode: loader.instance(watcher),
    engine: loadEngine(engine, output),
    ...loadCoprocessor(),
  };
}

function loadCoprocessor(): Pick<ProcessCode, 'coprocessor'> {
  if (sqlFolders === null) return {};
  const { load: module } = sqlModules(sqlFolders, output);
  const { sqlCoprocessor } = module('#sql/coprocessor/coprocessor');
  return { coprocessor: sqlCoprocessor(SQL_PREFIX) };
}

tuneForServing();
void serveStoreProcess(options, load);

import { type FoundParts, findParts, loadModules } from '#operations/solution-code';
import type { PartFolders } from '#grader/worker/task';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { sqlCoprocessor } from '#sql/coprocessor/coprocessor';
import type { SqlServer } from '#sql/server';

/** The SQL server with the code of a solution. */
export interface SqlCode {
  readonly SqlServer: typeof SqlServer;
  readonly sqlCoprocessor: typeof sqlCoprocessor;
  /** The parts that the reference provides, because the solution lacks them. */
  readonly fromReference: readonly string[];
}

/** The parts that the given code in `sql/` calls. */
const SQL_PARTS = ['lab6a', 'lab6b'];

/**
 * @throws UsageError if there is no such solution, or if it lacks a SQL part and there is no reference (see
 *   `findParts`)
 */
export function sqlParts(solution: string): FoundParts {
  return findParts(solution, SQL_PARTS, 'The SQL server');
}

/** Loads the modules of `sql/`, linked to the parts in `folders`. */
export function sqlModules(folders: PartFolders, log: (line: string) => void): ModuleScope {
  return loadModules(folders, ['sql'], log);
}

/**
 * @throws UsageError if there is no such solution, or if it lacks a SQL part and there is no reference (see
 *   `findParts`)
 */
export function loadSqlCode(solution: string, log: (line: string) => void): SqlCode {
  const { folders, fromReference } = sqlParts(solution);
  const { load } = sqlModules(folders, log);
  const server = load('#sql/server');
  const coprocessor = load('#sql/coprocessor/coprocessor');
  return { SqlServer: server.SqlServer, sqlCoprocessor: coprocessor.sqlCoprocessor, fromReference };
}

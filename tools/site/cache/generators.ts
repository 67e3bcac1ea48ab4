/** The slow steps of the site: the modules that make tables from the code, highlight code, and index the text. */
import { join } from 'node:path';

import type * as CatalogueTables from '../catalogue-tables';
import type * as DatabaseTables from '../database-tables';
import type * as FieldTable from '../field-table';
import type * as KitSections from '../kit/kit-sections';
import type * as Highlight from '../layout/highlight-typescript';
import type * as CommandTables from '../reference-tables/command-tables';
import type * as JsonTable from '../reference-tables/json-table';
import type * as SearchIndex from '../search/search-index';
import { CachedModule } from './cached-module';

/** The modules, by their paths in `tools/site/`. */
interface Modules {
  'catalogue-tables': typeof CatalogueTables;
  'database-tables': typeof DatabaseTables;
  'field-table': typeof FieldTable;
  'kit/kit-sections': typeof KitSections;
  'layout/highlight-typescript': typeof Highlight;
  'reference-tables/command-tables': typeof CommandTables;
  'reference-tables/json-table': typeof JsonTable;
  'search/search-index': typeof SearchIndex;
}

/** Gives the functions of a module. */
export type Generators = <Name extends keyof Modules>(name: Name) => Modules[Name];

/** Computes every result. Checks use it, so that they never depend on a cache. */
export const UNCACHED: Generators = (name) =>
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  require(`../${name}`) as never;

/** Runs `work` with generators that remember their results for later builds. */
export async function withCachedGenerators<Result>(work: (generators: Generators) => Promise<Result>): Promise<Result> {
  const modules = new Map<string, CachedModule>();
  const generators: Generators = (name) => {
    const module = modules.get(name) ?? new CachedModule(join(__dirname, '..', `${name}.ts`));
    modules.set(name, module);
    const get = (_: object, member: string): unknown => {
      return (...parameters: unknown[]) => module.call(member, parameters);
    };
    return new Proxy({}, { get }) as never;
  };
  try {
    return await work(generators);
  } finally {
    for (const module of modules.values()) module.save();
  }
}

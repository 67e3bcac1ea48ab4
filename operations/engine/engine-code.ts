/** Chooses the engine of a store, and loads its code. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { warnAboutEncodings } from '#cli/warn-about-encodings';
import { EDITION } from '#grader/catalogue/course';
import { hasStubs } from '#grader/next/find-stub';
import { assumedParts } from '#grader/run/plan/plan';
import { findSolution } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import type { CreateEngine } from '#kit/design/files';
import { loadModules } from '#operations/solution-code';
import { type DiskEngine, LEVEL_DB } from '#server/engines/disk-engine';
import { labEngine } from '#server/engines/lab-engine';
import { type EngineName, engineOf, engineTitle } from '#server/leveldb/files/format-file';
import { listNames } from '#server/system/list-files';

const PART = 'lab7a';

/** The values of `--engine` for data on disk. */
export const ENGINE_KINDS = ['level', PART] as const;
export type EngineKind = (typeof ENGINE_KINDS)[number];

export interface EngineFlags {
  readonly engine?: EngineKind | undefined;
  readonly solution: string;
  readonly assume?: string | undefined;
}

/** The options of a command line that select the same code. */
export function codeOptions({ solution, assume }: EngineFlags): string[] {
  return ['--solution', solution, ...(assume === undefined ? [] : ['--assume', assume])];
}

/** An engine and the place of its code. It is passed to the process of a store as JSON. */
export type EngineCode =
  | { readonly name: 'level' }
  | { readonly name: 'lab7a' | 'lab7a-reference'; readonly folder: string };

/** The engine that the flags name. Default: LevelDB. @throws UsageError if its code is missing or has stubs */
export function findEngine(flags: EngineFlags): EngineCode {
  const name = nameOf(flags);
  if (name === 'level') return { name };
  const source = name === 'lab7a-reference' ? 'reference' : flags.solution;
  const folder = join(findSolution(source, EDITION).folder, PART);
  if (source === 'reference' && !existsSync(folder))
    throw new UsageError(`This edition of the course has no reference solution of ${PART}. Use your own engine.`);
  if (!existsSync(folder) || hasStubs(folder))
    throw new UsageError(
      `The engine of ${PART} is missing in ${source}, or still has stubs. Write it first, or name other code with ` +
        '--solution.',
    );
  warnAboutEncodings({ [PART]: folder });
  return { name, folder };
}

/**
 * The engine for the stores of a cluster's directory. Default: the one that has written their data.
 * @throws UsageError if the flags name another one, or if its code is missing
 */
export function engineOfCluster(directory: string, flags: EngineFlags): EngineCode {
  const folders = namesIn(directory).filter((name) => /^store-\d+$/.test(name));
  const used = folders.sort().flatMap((name) => engineOf(join(directory, name)) ?? []);
  const isLab = used.filter((name) => name !== 'level').length * 2 > used.length;
  const chosen = { ...flags, engine: flags.engine ?? (isLab ? PART : 'level') };
  const [first] = used;
  // A single foreign folder concerns only its own store, which refuses it.
  if (first !== undefined && !used.includes(nameOf(chosen)))
    throw new UsageError(
      `${directory} has the data of ${engineTitle(first)}, which ${engineTitle(nameOf(chosen))} cannot read. ` +
        `${ADVICE[first]}, or use another directory with --directory.`,
    );
  return findEngine(chosen);
}

function nameOf({ engine = 'level', solution, assume }: EngineFlags): EngineName {
  if (engine === 'level') return engine;
  return solution === 'reference' || assumedParts(assume, EDITION).has(PART) ? 'lab7a-reference' : 'lab7a';
}

const ADVICE = {
  level: 'Run it without --engine',
  lab7a: 'Run it without --engine, and with the --solution that has written the data',
  'lab7a-reference': `Run it without --engine, and with --solution reference or --assume ${PART}`,
} as const;

/** A directory that cannot be read is reported when the cluster starts. */
function namesIn(directory: string): string[] {
  try {
    return listNames(directory);
  } catch {
    return [];
  }
}

/** @param log receives what the engine's code prints, and the progress of a migration */
export function loadEngine(code: EngineCode, log: (line: string) => void): DiskEngine {
  if (code.name === 'level') return { ...LEVEL_DB, make: (options) => LEVEL_DB.make({ ...options, log }) };
  const modules = loadModules({ [PART]: code.folder }, [], log);
  const { createEngine } = modules.load<{ createEngine?: CreateEngine }>(`#labs/${PART}/engine`);
  if (typeof createEngine !== 'function')
    throw new UsageError(`${join(code.folder, 'engine.ts')} must export the function createEngine.`);
  return labEngine(code.name, createEngine);
}

import { type Command, InvalidArgumentError, Option } from 'commander';

import { Interrupted, unlessInterrupted } from '#cli/interrupted';
import type { Action } from '#cli/commands';
import { ENGINE_KINDS, type EngineKind, findEngine } from '#operations/engine/engine-code';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { assumeOption, commaList, integer, positiveInteger, workingSolutionOption } from '#cli/options';
import { print } from '#cli/print';
import { findParts } from '#operations/solution-code';
import { sqlParts } from '#operations/sql/sql-code';
import { storeProgram } from '#operations/store-program';
import { FAULT_KINDS, type FaultKind } from '#operations/torture/fault-plan';
import { possibleFaults } from '#operations/torture/possible-faults';
import { percentile } from '#operations/torture/recovery';
import { Torture, type TortureResult } from '#operations/torture/torture';
import { EDITION } from '#grader/catalogue/course';
import { CLUSTER_LABS, hasReferenceOf } from '#grader/edition';
import { assumedParts } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';

interface TortureFlags {
  readonly seconds: number;
  readonly seed: number;
  readonly stores: number;
  readonly replicas: number;
  readonly faults: readonly FaultKind[];
  readonly keep?: boolean;
  readonly solution: string;
  readonly assume?: string;
  readonly engine: EngineKind;
}

const KINDS_PER_LINE = 8;

export function define(command: Command): Action {
  command
    .addOption(
      new Option('--seconds <n>', 'how long faults happen. From 300 on, every kind happens, even if that takes longer')
        .argParser(positiveInteger)
        .default(60),
    )
    .addOption(
      new Option('--seed <n>', 'decides which faults happen, and in which order').argParser(integer).default(1),
    )
    .addOption(new Option('--stores <n>', 'number of stores').argParser(positiveInteger).default(5))
    .addOption(new Option('--replicas <n>', 'number of copies of each region').argParser(positiveInteger).default(3))
    .addOption(
      new Option('--faults <list>', `some of these kinds, comma-separated: ${FAULT_KINDS.join(', ')}`)
        .argParser(faultKinds)
        .default(FAULT_KINDS, 'every kind; the kind named all only kills all stores at once'),
    )
    .option('--keep', 'keep the data, logs and histories even if all checks pass')
    .addOption(workingSolutionOption('lab4c', 'whose labs 1 to 4 to run'))
    .addOption(assumeOption())
    .addOption(
      new Option('--engine <level|lab7a>', 'LevelDB, or the engine of lab7a').choices(ENGINE_KINDS).default('level'),
    );
  return torture;
}

export const optionRules: OptionRules<TortureFlags> = always(
  'seconds',
  'seed',
  'stores',
  'replicas',
  'faults',
  'keep',
  'solution',
  'assume',
  'engine',
);

function faultKinds(text: string): FaultKind[] {
  const names = commaList(text).split(',');
  const unknown = names.find((name) => !FAULT_KINDS.includes(name as FaultKind));
  if (unknown !== undefined)
    throw new InvalidArgumentError(`There is no fault "${unknown}". Faults: ${FAULT_KINDS.join(', ')}.`);
  return FAULT_KINDS.filter((kind) => names.includes(kind));
}

async function torture({ faults, solution, assume, keep = false, ...flags }: TortureFlags): Promise<ExitCode> {
  const program = storeProgram(solution, { assume, engine: findEngine({ engine: flags.engine, solution, assume }) });
  if (!program.changesRegions) {
    const advice = hasReferenceOf(CLUSTER_LABS) ? 'Add --solution reference.' : 'Write labs 1 to 4 first.';
    throw new UsageError(`The code of ${solution} has no lab3, or has stubs in it. ${advice}`);
  }
  const { kinds, leftOut: faultsLeftOut } = possibleFaults(faults);
  const hasSql = isFound(() => sqlParts(solution) !== undefined);
  // The SQL server can take its parts from the reference. A feed needs lab6c in the stores, which run the solution.
  const hasFeed =
    assumedParts(assume, EDITION).has('lab6c') ||
    isFound(() => findParts(solution, ['lab6c'], 'A feed').fromReference.length === 0);
  const leftOut = [
    ...faultsLeftOut,
    ...(hasSql ? [] : ['SQL clients: the code has no lab6a and lab6b']),
    ...(hasFeed ? [] : ['change feed: the code has no lab6c']),
  ];
  for (const line of leftOut) print(`left out    ${line}`);
  const run = new Torture({ ...flags, keep, kinds, solution, assume, hasSql, hasFeed, print });
  try {
    const result = await unlessInterrupted(run.run(), () => run.cleanUp());
    summarize(keep || result.findings.length > 0, leftOut, result, { kinds, stores: flags.stores });
    return result.findings.length === 0 ? EXIT.pass : EXIT.failed;
  } catch (error) {
    if (error instanceof Interrupted) return EXIT.interrupted;
    throw error;
  }
}

/** The result of a search for parts; false if the search finds none. */
function isFound(search: () => boolean): boolean {
  try {
    return search();
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

function summarize(
  isKept: boolean,
  leftOut: readonly string[],
  result: TortureResult,
  { kinds, stores }: { readonly kinds: readonly FaultKind[]; readonly stores: number },
): void {
  const { findings, directory, counts, changes, operations, transactions, longestGapMs, recoveries, memory } = result;
  const { kills, pauses, cuts, slow, disks } = counts;
  print(`\nfaults      ${kills} kills, ${pauses} pauses, ${cuts} cuts, ${slow} slow links, ${disks} full disks`);
  const injected = kinds.map((kind) => `${kind} ${result.injected.get(kind) ?? 0}`);
  for (let i = 0; i < injected.length; i += KINDS_PER_LINE)
    print(`${(i === 0 ? 'by kind' : '').padEnd(12)}${injected.slice(i, i + KINDS_PER_LINE).join(', ')}`);
  for (const line of leftOut) print(`left out    ${line}`);
  print(`stores      ${result.firstStoresGone} of the first ${stores} have left`);
  print(`regions     ${changes.regions}: ${changes.splits} splits, ${changes.moves} moves`);
  print(`operations  ${operations}`);
  print(
    `committed   ${transactions} transactions; the longest time between two was ${(longestGapMs / 1000).toFixed(1)} s`,
  );
  print(`sql         ${result.sqlTransfers} transfers committed`);
  print(`feed        ${result.feedChanges} changes`);
  print(`export      ${result.restored} keys and rows restored and compared`);
  print(`paused      ${result.paused.requests} requests had to succeed; ${result.paused.splits} splits during pauses`);
  const times = recoveries.filter(({ hadMajority }) => hadMajority).map(({ tookMs }) => tookMs);
  const others = recoveries.filter(({ hadMajority }) => !hadMajority).map(({ tookMs }) => tookMs);
  print(`no answer   ${describe(times)} (${times.length} kills, a majority ran)`);
  if (others.length > 0) print(`            ${describe(others)} (${others.length} kills, none ran)`);
  print(
    'memory      ' +
      `${memory === undefined ? 'not known on this system' : `${Math.round(memory)} MB in the largest store`}`,
  );
  for (const finding of findings) print(`FOUND       ${finding}`);
  print(findings.length > 0 ? 'FAILED' : 'PASSED: nothing acknowledged was lost, nothing refused was applied');
  if (isKept) print(`Data, logs and histories are in ${directory}`);
}

function describe(times: readonly number[]): string {
  if (times.length === 0) return 'not measured';
  const [median, p99, worst] = [0.5, 0.99, 1].map((share) => `${(percentile(times, share) / 1000).toFixed(1)} s`);
  return `median ${median}, p99 ${p99}, worst ${worst}`;
}

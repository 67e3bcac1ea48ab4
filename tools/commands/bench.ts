import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { type Command, Option } from 'commander';

import { benchLinearizability } from '#harness/checkers/linearizability/linearizability.bench';
import { benchSnapshotIsolation } from '#harness/checkers/snapshot-isolation/snapshot-isolation.bench';
import { run as soakProtocol } from '#harness/testing/primary-backup/soak';
import { wrap } from '#harness/report/text/wrap';
import { pingPong } from '#tools/bench/ping-pong';
import type { ClusterFigure } from '#tools/bench/cluster/alternate';
import { ClusterBench } from '#tools/bench/cluster/cluster-bench';
import { GrowthBench } from '#tools/bench/cluster/growth-bench';
import { IdleBench } from '#tools/bench/cluster/idle-bench';
import { OverloadBench } from '#tools/bench/cluster/overload-bench';
import { type ComparedFigure, comparisonRows, median, ROUNDS } from '#tools/bench/comparison';
import { type FailingGrade, FailingGradesBench } from '#tools/bench/failing-grades';
import { type SaveTime, SavesBench } from '#tools/bench/saves';
import { isInstalled } from '#tools/bench/programs';
import { BulkBench, type BulkWork, COUNT_AND_SUM, CREATE_INDEX } from '#tools/bench/sql/bulk-bench';
import { SqlLatencyBench } from '#tools/bench/sql/sql-latency-bench';
import { SHAPE_SIZE, shapeGrowths } from '#tools/bench/sql/statement-shapes';
import { SysbenchBench } from '#tools/bench/sql/sysbench-bench';
import { benchedSolutionOption, benchEngines } from '#operations/engine/bench-engines';
import { Interrupted, unlessInterrupted } from '#cli/interrupted';
import { manyRegions } from '#tools/bench/many-regions';
import { storeSimulation } from '#tools/bench/store-simulation';
import { commitLatencies, transactionsPerSecond } from '#tools/bench/transactions';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRule, type OptionRules, always } from '#cli/option-rules';
import { currentBenchmark } from '#releases/renamed';
import { PROJECT_ROOT } from '#grader/root';
import { showProgress } from '#cli/progress/progress';
import { UsageError } from '#grader/usage-error';
import { TypeKVError } from '#kit/errors';

interface BenchFlags {
  /** A folder of published histories with known verdicts. */
  readonly histories?: string;
  /** Another checkout, with which `saves` takes turns. */
  readonly beside?: string;
  /** The number of mutants of `failing` and `saves`. */
  readonly mutants?: string;
  readonly only?: string;
  /** The size of the table of `count` and `index`. */
  readonly rows?: string;
  /** The duration of the overwrites of `growth`, and of a window of `overload` or `sysbench`. */
  readonly seconds?: string;
  /** The seed that draws the mutants of `saves`. */
  readonly seed?: string;
  /** Whose engine `engines` measures. */
  readonly solution?: string;
}

/** Measures something, and prints its own lines. */
interface Benchmark {
  readonly name: string;
  run(flags: BenchFlags): Promise<void>;
}

const BENCHMARKS: readonly Benchmark[] = [
  { name: 'grade', run: benchGrade },
  { name: 'simulation', run: benchSimulation },
  { name: 'store', run: benchStore },
  { name: 'regions', run: benchRegions },
  { name: 'transactions', run: benchTransactions },
  { name: 'cluster', run: benchCluster },
  { name: 'engines', run: ({ solution }) => benchEngines(solution) },
  { name: 'growth', run: benchGrowth },
  { name: 'overload', run: benchOverload },
  { name: 'idle', run: benchIdle },
  { name: 'sql', run: benchSql },
  { name: 'statements', run: benchStatements },
  { name: 'sysbench', run: benchSysbench },
  { name: 'count', run: (flags) => benchBulk('count', COUNT_AND_SUM, flags) },
  { name: 'index', run: (flags) => benchBulk('index', CREATE_INDEX, flags) },
  { name: 'protocol', run: benchProtocol },
  { name: 'linearizability', run: benchHistories },
  { name: 'snapshot-isolation', run: async () => benchSnapshotIsolation() },
  { name: 'failing', run: benchFailingGrades },
  { name: 'saves', run: benchSaves },
];

const FAILING_MUTANTS = 8;
const SAVED_MUTANTS = 20;
const GROWTH_SECONDS = 30;
const OVERLOAD_SECONDS = 5;
const SYSBENCH_SECONDS = 2;

export function define(command: Command): Action {
  command
    .addOption(onlyOption())
    .option('--histories <dir>', 'a folder of published histories, for the checkers')
    .option(
      '--seconds <n>',
      `how long growth overwrites values (default: ${GROWTH_SECONDS}), ` +
        `or a window of overload (default: ${OVERLOAD_SECONDS}) or sysbench (default: ${SYSBENCH_SECONDS}) lasts`,
    )
    .option(
      '--rows <n>',
      `the rows of count (default: ${COUNT_AND_SUM.defaultRows}) or index (default: ${CREATE_INDEX.defaultRows})`,
    )
    .option(
      '--mutants <n>',
      `the number of mutants for failing (default: ${FAILING_MUTANTS}) or saves (default: ${SAVED_MUTANTS})`,
    )
    .option('--seed <n>', 'the seed that draws the mutants of saves (default: 1)')
    .option('--beside <dir>', 'another installed checkout, with which saves takes turns')
    .addOption(benchedSolutionOption());
  return bench;
}

export const optionRules: OptionRules<BenchFlags> = {
  ...always('only'),
  histories: usedBy('linearizability'),
  seconds: usedBy('growth', 'overload', 'sysbench'),
  rows: usedBy('count', 'index'),
  mutants: usedBy('failing', 'saves'),
  seed: usedBy('saves'),
  beside: usedBy('saves'),
  solution: usedBy('engines'),
};

/** The rule for an option that only these benchmarks use. */
function usedBy(...benchmarks: string[]): OptionRule<BenchFlags> {
  const uses = benchmarks.map((name) => `--only ${name}`).join(' or ');
  return ({ only }) => only !== undefined && !benchmarks.includes(only) && `on --only ${only}. Use it with ${uses}`;
}

/** The option `--only`. It offers the current names, and also accepts those of earlier releases. */
function onlyOption(): Option {
  const only = new Option('--only <name>', 'only these measurements').choices(BENCHMARKS.map(({ name }) => name));
  const choose = only.parseArg!;
  return only.argParser((name, previous) => choose(currentBenchmark(name), previous));
}

/** Prints one line per figure. Asserts nothing: figures depend on the machine, and tests must not. */
async function bench(flags: BenchFlags): Promise<ExitCode> {
  checkNumber(flags, 'seconds');
  checkNumber(flags, 'rows');
  checkNumber(flags, 'mutants');
  checkNumber(flags, 'seed');
  if (flags.beside !== undefined && !existsSync(join(flags.beside, 'typekv')))
    throw new UsageError(`--beside ${flags.beside}: this is not a checkout of TypeKV.`);
  try {
    for (const { name, run } of BENCHMARKS.filter((each) => flags.only === undefined || flags.only === each.name)) {
      showProgress(`Measuring ${name}`);
      await run(flags);
    }
    return EXIT.pass;
  } catch (error) {
    if (error instanceof Interrupted) return EXIT.interrupted;
    throw error;
  }
}

function checkNumber(flags: BenchFlags, option: 'seconds' | 'rows' | 'mutants' | 'seed'): void {
  const value = flags[option];
  if (value !== undefined && !/^[1-9]\d*$/.test(value))
    throw new UsageError(`--${option} must be a whole number from 1 on, not '${value}'.`);
}

/** @throws UsageError if a published history cannot be read */
async function benchHistories({ histories }: BenchFlags): Promise<void> {
  try {
    await benchLinearizability({ histories });
  } catch (error) {
    if (error instanceof TypeKVError) throw new UsageError(`--histories ${histories}: ${error.message}`);
    throw error;
  }
}

function print(what: string, figure: string): void {
  // The figure is right-aligned, on a second line if both do not fit into one.
  const lines = wrap(what, 80);
  if (`${lines.at(-1)}  ${figure}`.length > 80) lines.push('');
  process.stdout.write(`${lines.join('\n')}${figure.padStart(80 - lines.at(-1)!.length)}\n`);
}

function explain(benchmark: string, sentences: string): void {
  process.stdout.write(`${benchmark}: ${sentences}\n`);
}

function printComparison(benchmark: string, figures: readonly ComparedFigure[]): void {
  for (const [what, figure] of comparisonRows(figures)) print(`${benchmark}: ${what}`, figure);
  explain(benchmark, `Each figure is the median of ${ROUNDS} windows in turns, with the slowest and the fastest one.`);
}

async function benchGrade(): Promise<void> {
  for (const whose of ['reference', 'labs']) {
    const { firstResult, total } = await timeGrade(['grade', 'lab1', '--solution', whose, '--fresh']);
    print(`grade lab1 --solution ${whose}: start to first result`, `${firstResult.toFixed(2)} s`);
    print(`grade lab1 --solution ${whose}: total`, `${total.toFixed(2)} s`);
  }
}

function timeGrade(words: readonly string[]): Promise<{ firstResult: number; total: number }> {
  const begun = process.hrtime.bigint();
  const seconds = (): number => Number(process.hrtime.bigint() - begun) / 1e9;
  const child = spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let firstResult: number | undefined;
  child.stdout.on('data', () => (firstResult ??= seconds()));
  return new Promise((done) =>
    child.on('close', () => done({ firstResult: firstResult ?? seconds(), total: seconds() })),
  );
}

/** A failing grade that needs more than this many times the processor time of a passing one is named. */
const SLOW_RATIO = 3;

async function benchFailingGrades(flags: BenchFlags): Promise<void> {
  if (process.platform !== 'linux') return print('failing: processor time of a grade', 'measured only on Linux');
  const ratio = (grade: FailingGrade): number => grade.failingSeconds / grade.passingSeconds;
  const printGrade = (grade: FailingGrade): void =>
    print(
      `failing: ${grade.id}`,
      `${grade.failingSeconds.toFixed(1)} s / ${grade.passingSeconds.toFixed(1)} s = ${ratio(grade).toFixed(2)}`,
    );
  const failing = new FailingGradesBench();
  const count = Number(flags.mutants ?? FAILING_MUTANTS);
  const grades = await unlessInterrupted(failing.run(count, printGrade), () => failing.cleanUp());
  print('failing: processor time beside a passing grade, median', `${median(grades.map(ratio)).toFixed(2)} times`);
  const slow = grades.filter((grade) => ratio(grade) > SLOW_RATIO);
  print(`failing: mutants above ${SLOW_RATIO} times`, `${slow.length} of ${grades.length}`);
  for (const grade of slow) printGrade(grade);
}

/** A mutant whose failure appears later than this after a save is named. */
const SLOW_SAVE_SECONDS = 3;

async function benchSaves({ beside, mutants, seed = '1' }: BenchFlags): Promise<void> {
  if (process.platform !== 'linux') return print('saves: from a save to the failure', 'measured only on Linux');
  const printSeconds = (what: string, seconds: readonly number[]): void =>
    print(`saves: ${what}`, seconds.map((each) => `${each.toFixed(2)} s`).join(' beside '));
  const printTime = ({ id, seconds }: SaveTime): void => printSeconds(id, seconds);
  const saves = new SavesBench([PROJECT_ROOT, ...(beside === undefined ? [] : [resolve(beside)])]);
  const measured = saves.run(Number(mutants ?? SAVED_MUTANTS), Number(seed), printTime);
  const times = await unlessInterrupted(measured, () => saves.cleanUp());
  const medians = times[0]!.seconds.map((_, i) => median(times.map(({ seconds }) => seconds[i]!)));
  printSeconds('from a save to the failure, median', medians);
  const slow = times.filter(({ seconds }) => seconds[0]! > SLOW_SAVE_SECONDS);
  print(`saves: mutants above ${SLOW_SAVE_SECONDS} s`, `${slow.length} of ${times.length}`);
  slow.forEach(printTime);
}

const MESSAGES = 300_000;

async function benchSimulation(): Promise<void> {
  // The first run warms up the JIT compiler.
  for (const stores of [2, 2, 5, 50]) {
    const begun = process.hrtime.bigint();
    const events = await pingPong(stores, MESSAGES);
    const perSecond = events / (Number(process.hrtime.bigint() - begun) / 1e9);
    print(
      `simulation: messages forwarded among ${stores} stores, hash and one invariant`,
      `${Math.round(perSecond).toLocaleString('en')} events/s`,
    );
  }
}

async function benchStore(): Promise<void> {
  const { eventsPerSecond, operationsPerSecond } = await storeSimulation();
  const what = 'store: 5 stores, 5 clients in a closed loop, swarm faults, all invariants';
  print(what, `${Math.round(eventsPerSecond).toLocaleString('en')} events/s`);
  print(what, `${Math.round(operationsPerSecond).toLocaleString('en')} acknowledged operations/s`);
}

async function benchRegions(): Promise<void> {
  const { idle, operationsPerSecond } = await manyRegions();
  print('regions: 1,000 on 3 stores, idle', `${idle.toFixed(1)} virtual seconds per second`);
  print(
    'regions: 1,000 on 3 stores, one client on each of 10',
    `${Math.round(operationsPerSecond).toLocaleString('en')} operations/s`,
  );
}

async function benchTransactions(): Promise<void> {
  const what = 'transactions: 3 stores with 4 regions, 5 clients in a closed loop';
  print(what, `${Math.round(await transactionsPerSecond()).toLocaleString('en')} transactions/s`);
  for (const { protocol, regions, roundTrips } of await commitLatencies())
    print(
      `transactions: writing in ${regions} region${regions === 1 ? '' : 's'}, ${protocol}`,
      `${roundTrips.toFixed(1)} round trips`,
    );
}

async function benchCluster(): Promise<void> {
  const cluster = new ClusterBench();
  await unlessInterrupted(printCluster(cluster), () => cluster.cleanUp());
}

async function printCluster(cluster: ClusterBench): Promise<void> {
  const { figures, syncsPerSecond } = await cluster.run();
  for (const figure of figures) printClusterFigure(figure);
  print(
    'cluster: synced writes of one writer to the same disk',
    `${Math.round(syncsPerSecond).toLocaleString('en')} writes/s`,
  );
  if (!cluster.hasEtcd) {
    print('cluster: etcd, for comparison', 'not installed (Debian: etcd-server)');
    return print('cluster: puts and gets with h2load', 'skipped: they are a comparison with etcd');
  }
  explain('cluster', 'These ratios include the clients. etcd is called through grpc-js, with one call per request.');
  if (!isInstalled('h2load'))
    return print('cluster: puts and gets with h2load', 'skipped: h2load is not installed (Debian: nghttp2-client)');
  printComparison('cluster', await cluster.runH2load());
  explain('cluster', 'The ratios with h2load compare the servers: the same native client, unary calls, one key.');
}

async function benchGrowth(flags: BenchFlags): Promise<void> {
  const seconds = Number(flags.seconds ?? GROWTH_SECONDS);
  const growth = new GrowthBench();
  const figures = await unlessInterrupted(growth.run(seconds), () => growth.cleanUp());
  print(
    `growth: ${seconds} s of overwrites of 64 values of 1 MiB, 3 stores`,
    `${figures.puts.toLocaleString('en')} puts, ${figures.failures.toLocaleString('en')} not acknowledged`,
  );
  print('growth: peak memory of a store', megabytes(figures.peakMemoryBytes));
  print('growth: peak disk of a store', megabytes(figures.peakDiskBytes));
  print('growth: disk of a store, 20 s after all keys were deleted', megabytes(figures.finalDiskBytes));
}

async function benchOverload(flags: BenchFlags): Promise<void> {
  const overload = new OverloadBench(1_000 * Number(flags.seconds ?? OVERLOAD_SECONDS));
  const cases = await unlessInterrupted(overload.run(), () => overload.cleanUp());
  for (const { name, capacityPerSecond, figures } of cases) {
    let best = capacityPerSecond;
    print(`overload: ${name}, capacity`, `${rounded(capacityPerSecond)} requests/s`);
    for (const { factor, offeredPerSecond, completedPerSecond, refusals, otherFailures, peakMemoryBytes } of figures) {
      best = Math.max(best, completedPerSecond);
      print(
        `overload: ${name}, ${factor} times (${rounded(offeredPerSecond)}/s)`,
        `${rounded(completedPerSecond)}/s, ${rounded((100 * completedPerSecond) / best)} % of the best`,
      );
      print(
        `  ${rounded(refusals)} refused, ${rounded(otherFailures)} failed otherwise`,
        `peak memory of a store: ${megabytes(peakMemoryBytes)}`,
      );
    }
  }
  explain(
    'overload',
    'Half of the requests are puts, and half are gets, of 32 KiB. The offered load is in parentheses. ' +
      'The best is the highest rate at this load or a lower one.',
  );
}

function rounded(value: number): string {
  return Math.round(value).toLocaleString('en');
}

function megabytes(bytes: number): string {
  return `${rounded(bytes / 1e6)} MB`;
}

async function benchIdle(): Promise<void> {
  if (process.platform !== 'linux') return print('idle: processor time of a store', 'measured only on Linux');
  for (const regions of [1, 100, 1_000]) {
    const idle = new IdleBench(regions);
    const costs = await unlessInterrupted(idle.run(), () => idle.cleanUp());
    const percents = costs.map(({ coreShare }) => (100 * coreShare).toFixed(1)).join(', ');
    const wakeUps = costs.map(({ wakeUpsPerSecond }) => Math.round(wakeUpsPerSecond)).join(', ');
    print(
      `idle: 3 stores with ${regions.toLocaleString('en')} region${regions === 1 ? '' : 's'}, the scheduler first`,
      `${percents} % of a core; ${wakeUps} wake-ups/s`,
    );
  }
}

async function benchSql(): Promise<void> {
  const sql = new SqlLatencyBench();
  for (const { beside, p50Ms, maxMs, killMs } of await unlessInterrupted(sql.run(), () => sql.cleanUp()))
    print(
      `sql: SELECT 1 beside ${beside} that never ends`,
      `p50 ${p50Ms.toFixed(1)} ms, max ${maxMs.toFixed(0)} ms; KILL QUERY ${killMs.toFixed(0)} ms`,
    );
}

async function benchStatements(): Promise<void> {
  for await (const { name, smallMs, largeMs, refusal } of shapeGrowths()) {
    const growth = refusal === undefined ? `${(largeMs / smallMs).toFixed(0)} times` : `refused: ${refusal}`;
    print(`statements: ${name}`, `${smallMs.toFixed(1)} ms, ${largeMs.toFixed(1)} ms, ${growth}`);
  }
  explain(
    'statements',
    `The sizes are ${SHAPE_SIZE} and ${rounded(10 * SHAPE_SIZE)}. Linear work grows about 10 times.`,
  );
}

async function benchSysbench(flags: BenchFlags): Promise<void> {
  if (!isInstalled('sysbench')) return print('sysbench', 'skipped: sysbench is not installed (Debian: sysbench)');
  const sysbench = new SysbenchBench();
  const seconds = Number(flags.seconds ?? SYSBENCH_SECONDS);
  printComparison('sysbench', await unlessInterrupted(sysbench.run(seconds), () => sysbench.cleanUp()));
  explain('sysbench', 'TypeKV is a SQL server on three stores. It answers a commit when two stores have synced it.');
  if (sysbench.hasGalera)
    explain('sysbench', 'Galera is three nodes. It answers a commit when all have received it, and one has synced it.');
  else print('sysbench: Galera, for comparison', 'skipped: not installed (Debian: mariadb-server, galera-4)');
  if (sysbench.hasMariaDb) explain('sysbench', 'MariaDB is one server with one copy. It syncs each commit.');
  else print('sysbench: MariaDB, for comparison', 'skipped: not installed (Debian: mariadb-server)');
}

async function benchBulk(name: string, work: BulkWork, flags: BenchFlags): Promise<void> {
  const rows = Number(flags.rows ?? work.defaultRows);
  const bulk = new BulkBench();
  const { loadSeconds, seconds } = await unlessInterrupted(bulk.run(work, rows), () => bulk.cleanUp());
  const table = `${rows.toLocaleString('en')} row${rows === 1 ? '' : 's'}`;
  const rounds = seconds.map((round) => round.toFixed(2)).join(', ');
  print(`${name}: INSERT of ${table}, 3 stores`, `${loadSeconds.toFixed(2)} s`);
  print(`${name}: ${work.title} ${table}`, `${median(seconds).toFixed(2)} s, the median of ${rounds}`);
}

function printClusterFigure({
  operation,
  clients,
  database,
  perSecond,
  p50Ms,
  p99Ms,
  failures,
  ratio,
}: ClusterFigure): void {
  const what = `cluster: ${operation}, ${clients} client${clients === 1 ? '' : 's'}: ${database}`;
  const speed = `${Math.round(perSecond).toLocaleString('en')}/s`.padStart(8);
  const beside = ratio === undefined ? '' : `, ${ratio.toFixed(2)} times etcd`;
  print(
    what,
    perSecond === 0
      ? 'none in the measured time'
      : `${speed}, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms${beside}`,
  );
  if (failures.length > 0)
    print(`${what}, not acknowledged`, `${failures.length.toLocaleString('en')}, the first one: ${failures[0]}`);
}

const PROTOCOL_SEEDS = 10_000;

/**
 * Simulates a replicated register under all faults, and runs each seed twice. No run should fail, and both runs should
 * have the same trace hash.
 */
async function benchProtocol(): Promise<void> {
  const begun = process.hrtime.bigint();
  const seconds = (): number => Number(process.hrtime.bigint() - begun) / 1e9;
  await soakProtocol({
    firstSeed: 1,
    seeds: PROTOCOL_SEEDS,
    print: (line) => process.stdout.write(`${line}\n`),
    seconds,
  });
}

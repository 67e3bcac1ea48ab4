import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { checkWritable } from '#grader/output/write-results';
import { UsageError } from '#grader/usage-error';
import { evenSample } from '#tools/mutation-testing/explanations/choose-mutants';
import { changedKills } from '#tools/mutation-testing/kill-mutants';
import { printAll, saveResults } from '#tools/mutation-testing/print-all';
import { printSlowest } from '#tools/mutation-testing/print-zoo';
import { selectMutants, selectSuites } from '#tools/mutation-testing/select-mutants';
import { type Shard, takeShard } from '#tools/mutation-testing/shard';

import { MUTATED_PARTS, generateMutants } from './generate';
import { harmlessProblems, readHarmless } from './harmless';
import { isUnexpected, killGenerated, printGenerated, printGeneratedResult } from './kill-generated';
import { readRecordedKills, updateRecordedKills } from './recorded-kills';

/** The options of `zoo` that also work with `--generated`. */
export interface GradingFlags {
  readonly quick?: boolean;
  readonly update?: boolean;
  readonly all?: boolean;
  readonly bug?: string;
  readonly sample?: number;
  readonly sampleSeed?: string;
  readonly shard?: Shard;
  readonly json?: string;
  readonly workers?: number;
}

/** Grades the generated mutants. It also fails if a list of harmless mutants is wrong. */
export async function gradeGenerated(parts: readonly string[], flags: GradingFlags): Promise<ExitCode> {
  const { bug, sample, shard, all = false, quick = false, workers } = flags;
  checkWritable(flags);
  const mutated = MUTATED_PARTS.map(({ name }) => name);
  const names = parts.length > 0 ? parts : mutated;
  const suites = selectSuites(names);
  const other = suites.find(({ name }) => !mutated.includes(name));
  if (other !== undefined) throw new UsageError(`--generated mutates only labs 1 to 6, not ${other.name}.`);
  showProgress('Generating the mutants');
  const [mutants, harmless, recorded] = [generateMutants(suites), readHarmless(suites), readRecordedKills()];
  const selected = selectMutants(names, bug, mutants);
  const due = selected.filter(({ id }) => all || !harmless.some((listed) => listed.id === id));
  const drawn = takeShard(evenSample(due, sample, flags.sampleSeed), shard);
  const skipped = selected.filter((mutant) => !due.includes(mutant));
  const results = await printAll(flags, drawn.length, printGeneratedResult, (pool, folder) =>
    killGenerated(drawn, { pool, folder, harmless, recorded, isQuick: quick, workers }),
  );
  process.stdout.write(printSlowest(results) + printGenerated(results, takeShard(skipped, shard).length));
  const changed = changedKills(results, recorded);
  const searched = Object.keys(changed).length;
  if (flags.update === true) updateRecordedKills(changed, suites, mutants);
  else if (searched > 0) print(`${searched} of them needed a search. To record their kills, add --update.`);
  const mistakes = harmlessProblems(harmless, mutants);
  for (const mistake of mistakes) printError(mistake);
  if (!saveResults(flags.json, results)) return EXIT.internalError;
  return mistakes.length > 0 || results.some(isUnexpected) ? EXIT.failed : EXIT.pass;
}

/** `bench` in a project. That of a checkout has more benchmarks: see `tools/commands/bench.ts`. */
import { type Command, Option } from 'commander';

import type { Action } from '#cli/commands';
import { benchedSolutionOption, benchEngines } from '#operations/engine/bench-engines';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { Interrupted } from '#cli/interrupted';

interface BenchFlags {
  /** A project has only one benchmark. */
  readonly only?: 'engines';
  readonly solution?: string;
}

export function define(command: Command): Action {
  command
    .addOption(new Option('--only <name>', 'only these measurements').choices(['engines']))
    .addOption(benchedSolutionOption());
  return bench;
}

export const optionRules: OptionRules<BenchFlags> = always('only', 'solution');

async function bench({ solution }: BenchFlags): Promise<ExitCode> {
  try {
    await benchEngines(solution);
    return EXIT.pass;
  } catch (error) {
    if (error instanceof Interrupted) return EXIT.interrupted;
    throw error;
  }
}

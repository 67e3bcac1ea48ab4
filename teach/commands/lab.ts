import { Argument, type Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, sameRule } from '#cli/option-rules';
import { positiveInteger, workersOption } from '#cli/options';
import { print } from '#cli/print';
import { UsageError } from '#grader/usage-error';
import { type CheckFlags, checkLabs } from '#teach/labs/check/check-labs';
import { COURSE_FILE, newLab } from '#teach/labs/new-lab';

export const operations = {
  'new <name>': 'copy the example lab into a new folder with this name',
  'check [names...]': 'check the folder, the solution and the tests of these labs (default: of all)',
};

export function define(command: Command): Action {
  command
    .addArgument(new Argument('<operation>', 'new: start a lab; check: find its mistakes').choices(['new', 'check']))
    .argument('[names...]', 'with new: the name of the lab; with check: labs of the course file (default: all)')
    .option('--course <file>', 'with check: the course file that names the labs', COURSE_FILE)
    .option(
      '--seeds <n>',
      "with check: number of seeds per test that the solution must pass (default: ten times the test's own)",
      positiveInteger,
    )
    .option('--no-changes', 'with check: skip the mechanical changes of the solution, which take most of the time')
    .addOption(workersOption());
  return lab;
}

export const optionRules: OptionRules<CheckFlags> = sameRule(
  ['course', 'seeds', 'changes', 'workers'],
  (_, [operation]) => operation === 'new' && 'with new',
);

async function lab(operation: 'new' | 'check', names: readonly string[], flags: CheckFlags): Promise<ExitCode> {
  if (operation === 'check') return (await checkLabs(names, flags)) ? EXIT.pass : EXIT.failed;
  if (names.length !== 1) throw new UsageError('lab new needs one name. For example, run: npx typekv lab new gossip');
  print(newLab(names[0]!).join('\n'));
  return EXIT.pass;
}

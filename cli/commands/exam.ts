import type { Command } from 'commander';

import { fromTeach } from '#cli/checkout';
import type { Action } from '#cli/commands';
import type { ExamFlags } from '#cli/exam/exam-flags';
import { practise } from '#cli/exam/practise';
import type { ExitCode } from '#cli/exit-codes';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import {
  assumeOption,
  forInstructors,
  instructorOption,
  integer,
  listOption,
  positiveInteger,
  solutionOption,
  workersOption,
} from '#cli/options';
import { QUEUE_RULES, queueOption, queuePasswordOption } from '#cli/queue-options';
import { SANDBOX_RULES, allowNoSandboxOption } from '#cli/sandbox-options';
import { thisKind } from '#grader/edition';
import { UsageError } from '#grader/usage-error';

export function define(command: Command): Action {
  command
    .argument(
      '[parts...]',
      'with --practice: labs or parts (default: all but optional ones). For instructors: the folder that class wrote',
    )
    .option('--practice', 'write a sheet about your own code, and its key, into reports/exam/')
    .option('--seed <n>', 'the seed that chooses the questions (default: a random one)', integer)
    .addOption(solutionOption('labs'))
    .addOption(assumeOption())
    .option('--no-open', 'do not open the page, even if the output is a terminal')
    .addOption(workersOption())
    .addOption(instructorOption('--out <dir>', 'folder for the sheets and keys of a class. Run again to continue'))
    .addOption(
      forInstructors(listOption('--parts <parts>', 'labs or parts (comma-separated; default: the graded ones)')),
    )
    .addOption(forInstructors(listOption('--student <keys>', 'only these students or teams; other sheets are kept')))
    .addOption(forInstructors(listOption('--earlier <dirs>', 'the folders of earlier attempts: ask about other lines')))
    .addOption(
      instructorOption('--minutes <n>', 'the time that one sheet may take (default: 60)').argParser(positiveInteger),
    )
    .addOption(allowNoSandboxOption())
    .addOption(instructorOption('--require-sandbox', 'replace the stored sheets that were made without the sandbox'))
    .addOption(queueOption('use the workers of this'))
    .addOption(queuePasswordOption());
  return exam;
}

const forClass = ({ practice }: ExamFlags): string | false => practice === true && 'with --practice';
const onWorkers = ({ practice, queue }: ExamFlags): string | false =>
  practice !== true && queue !== undefined && 'with --queue. Give it to npx typekv worker';

export const optionRules: OptionRules<ExamFlags> = {
  ...always('practice', 'seed'),
  ...sameRule(['solution', 'assume', 'open'], ({ practice }: ExamFlags) => practice !== true && 'without --practice'),
  ...sameRule(['out', 'student', 'earlier', 'requireSandbox', 'queue'], forClass),
  allowNoSandbox: (flags, words) => forClass(flags) || SANDBOX_RULES.allowNoSandbox(flags, words),
  queuePasswordFile: QUEUE_RULES.queuePasswordFile,
  parts: (flags) => forClass(flags) && 'with --practice. Name the parts after it: npx typekv exam --practice lab1',
  minutes: (flags) => forClass(flags) || onWorkers(flags),
  workers: onWorkers,
};

function exam(words: readonly string[], flags: ExamFlags): Promise<ExitCode> {
  if (flags.practice === true) return practise(words, flags);
  const practice = 'To get a sheet about your own code, run: npx typekv exam --practice';
  if (thisKind() === 'students') throw new UsageError(`Your instructor makes the sheets of the real exam. ${practice}`);
  if (words.length !== 1)
    throw new UsageError(`Name the one folder that class wrote: npx typekv exam FOLDER --out DIR\n${practice}`);
  return fromTeach('examineClass')(words[0]!, flags);
}

import type { Command } from 'commander';

import { generateProto } from '#tools/proto';
import { PROTOC } from '#tools/protoc';
import { maySkipWithout } from '#harness/testing/missing-programs';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { showProgress } from '#cli/progress/progress';

interface ProtoFlags {
  readonly check?: boolean;
}

export function define(command: Command): Action {
  command.option('--check', 'only compare with the committed code; write nothing');
  return proto;
}

export const optionRules: OptionRules<ProtoFlags> = always('check');

/**
 * Generates the code of the wire messages, or with `check` reports the differences. Without protoc, a check is skipped,
 * unless CI is set.
 */
function proto({ check = false }: ProtoFlags): ExitCode {
  showProgress('Generating the code of the messages');
  const result = generateProto({ check });
  if (result.kind === 'failed') return complain([result.message], EXIT.internalError);
  if (result.kind === 'no protoc') {
    if (!check) return complain([`${PROTOC} is not installed.`], EXIT.internalError);
    return maySkipWithout(PROTOC) ? EXIT.pass : EXIT.internalError;
  }
  if (check && result.changes.length > 0) return complain([...result.changes, 'Run: npx typekv proto'], EXIT.failed);
  for (const change of result.changes) console.log(`changed: ${change}`);
  return EXIT.pass;
}

function complain(lines: readonly string[], code: ExitCode): ExitCode {
  for (const line of lines) console.error(line);
  return code;
}

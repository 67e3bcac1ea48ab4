import { type Command, CommanderError } from 'commander';

import { OutputLost, guardOutput } from '#server/store-process/process-output';
import { ClusterError } from '#server/system/cluster-error';
import { describeFileError, isFileError } from '#grader/file-error';
import { UsageError } from '#grader/usage-error';
import { describeInstallationError } from '#harness/typescript/installation';

import { COMMANDS, loadCommand, whyNotInProject } from './commands';
import { endCommand } from './end-command';
import { EXIT, type ExitCode } from './exit-codes';
import { refuseSwallowedOptions } from './npm-options';
import { reportReplacedValues } from './options';
import { printError } from './print';
import { makeProgram } from './program';
import { enableProgress, showRunning } from './progress/progress';

/**
 * The command line: `npx typekv grade lab1 --seed 7`. Ends the process with an exit code.
 *
 * @param load gives the file of a command
 */
export function main(words: string[], load = loadCommand): void {
  guardOutput();
  enableProgress();
  void runCommand(words, load).then(endCommand, endCommand);
}

/**
 * Runs a command line, prints its error if it has one, and returns its exit code.
 * @throws OutputLost, which `endCommand` reports
 */
export function runCommand(words: string[], load = loadCommand): Promise<ExitCode> {
  return run(words, load).catch(report);
}

async function run(words: readonly string[], load: typeof loadCommand): Promise<ExitCode> {
  let code: ExitCode = EXIT.pass;
  const name = Object.keys(COMMANDS).find((candidate) => candidate === words[0]);
  const refusal = name === undefined ? whyNotInProject(words[0] ?? '') : undefined;
  if (refusal !== undefined) throw new UsageError(refusal);
  // `kv` decides this itself.
  if (name !== undefined && name !== 'kv') showRunning(name, { endsAtOutput: QUIET_AFTER_START.includes(name) });
  const program = makeProgram((result) => (code = result), name === undefined ? [] : [name], load);
  const command = program.commands.find((candidate) => candidate.name() === name) ?? program;
  refuseSwallowedOptions(command, words, process.env);
  reportReplacedValues(command, printError);
  try {
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode !== 0) throw new UsageError(messageOf(error, command));
  }
  return code;
}

/** The commands that may be silent for good reasons once they have printed something: they serve, or draw a line. */
const QUIET_AFTER_START = ['cluster', 'sql', 'serve', 'changefeed', 'worker', 'grade'];

/** The message for a usage error. It omits the full help, which would scroll the message out of a small terminal. */
function messageOf({ code, message }: CommanderError, command: Command): string {
  // If no command was given, print only the help.
  if (code === 'commander.help') return command.helpInformation().trimEnd();
  const words = command.parent === null ? command.name() : `${command.parent.name()} ${command.name()}`;
  return `${message.replace(/^error: /, '')}\nFor help, run: ${words} --help`;
}

/** Errors that are about a solution, not about TypeKV. */
const SOLUTION_ERRORS = new Set(['NotImplemented', 'SolutionError', 'ForbiddenCall']);

function report(error: unknown): ExitCode {
  if (error instanceof OutputLost) throw error;
  if (error instanceof UsageError || error instanceof ClusterError) return complain(error.message, EXIT.usage);
  const ofInstallation = describeInstallationError(error);
  if (ofInstallation !== undefined) return complain(ofInstallation, EXIT.internalError);
  if (isFileError(error)) return complain(describeFileError(error), EXIT.usage);
  if (isOutOfFiles(error))
    return complain(`${error.message}. Close some files, or raise the limit (ulimit -n).`, EXIT.failed);
  if (error instanceof Error && SOLUTION_ERRORS.has(error.name)) return complain(error.message, EXIT.failed);
  return complain(
    `Internal error: TypeKV itself failed. ${error instanceof Error ? error.stack : String(error)}`,
    EXIT.internalError,
  );
}

/** Sockets and processes need descriptors too, so any system call can fail in this way. */
function isOutOfFiles(error: unknown): error is Error {
  return error instanceof Error && ['EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '');
}

function complain(message: string, code: ExitCode): ExitCode {
  printError(message);
  return code;
}

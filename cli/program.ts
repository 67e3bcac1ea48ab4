import { Command } from 'commander';

import { VERSION } from '#grader/version';

import { COMMANDS, type CommandFile, helpHeading, loadCommand } from './commands';
import type { ExitCode } from './exit-codes';
import { refuseIgnoredOptions } from './option-rules';

/**
 * Builds the commander program.
 *
 * @param end called with the exit code of the command that ran
 * @param loaded the commands whose options are declared; the help lists the others, too
 * @param load gives the file of a command
 */
export function makeProgram(
  end: (code: ExitCode) => void,
  loaded: readonly string[] = Object.keys(COMMANDS),
  load = loadCommand,
): Command {
  const program = new Command('npx typekv')
    .description(
      'TypeKV: build a distributed key-value database, and test that it works.\nOptions of a command: ' +
        'npx typekv COMMAND --help',
    )
    .version(VERSION, '--version', 'print the version of TypeKV')
    .enablePositionalOptions()
    .helpCommand(false);
  // `addHelpText` would not reach the help that is printed for a missing command.
  const help = program.helpInformation.bind(program);
  program.helpInformation = (context): string => `${help(context)}\nNew here? Run: npx typekv docs start\n`;
  program.exitOverride().configureOutput({ outputError: () => undefined, writeErr: () => undefined });
  for (const [name, description] of Object.entries(COMMANDS)) {
    const command = program.command(name).description(description).helpGroup(helpHeading(name));
    if (loaded.includes(name)) addAction(command, load(name), end);
  }
  return program;
}

function addAction(command: Command, { define, optionRules }: CommandFile, end: (code: ExitCode) => void): void {
  const action = define(command);
  command.action(async (...parameters: unknown[]) => {
    refuseIgnoredOptions(command, optionRules);
    end(await action(...(parameters as never[])));
  });
}

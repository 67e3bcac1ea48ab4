/**
 * Makes the tables of commands and options from the definitions of the command line. A row that holds only in some
 * editions has the comments of `cli/docs/edition-page.ts`.
 */
import type { Argument, Command, Option } from 'commander';

import { commandsIn, kindWith, loadCommand } from '#cli/commands';
import { describeForPages } from '#cli/options';
import { makeProgram } from '#cli/program';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { cell, codeCell, htmlTable } from '#teach/markdown/html-table';

let program: Command | undefined;

/** Loads the commands only when a table needs them, because they import most of TypeKV. */
function allCommands(): readonly Command[] {
  program ??= makeProgram(() => undefined);
  return program.commands;
}

/** The condition for the editions that have one of these commands. `undefined` if all editions do. */
function conditionFor(names: readonly string[]): string | undefined {
  const kinds = names.map(kindWith);
  if (kinds.includes('students')) return undefined;
  return kinds.includes('instructors') ? 'instructors' : 'checkout';
}

const CLUSTER_COMMANDS = ['serve', 'cluster', 'kv', 'sql', 'changefeed', 'torture'];

/** The page in `docs/` that describes a command, without its extension. */
export function commandPage(name: string): string {
  const pages = {
    students: CLUSTER_COMMANDS.includes(name) ? 'cluster-commands' : 'grading',
    instructors: 'instructor-commands',
    checkout: 'contributor-commands',
  };
  return pages[kindWith(name)];
}

/** All commands. Each links to the heading with its name. */
export function commandsTable(): string {
  const rows = Object.entries(commandsIn('checkout')).map(([name, description]) => [
    cell(`<a href="${commandPage(name)}.html#${name}"><code>${name}</code></a>`),
    meaningCell(description, conditionFor([name])),
  ]);
  return htmlTable({ label: 'Commands', columns: ['Command', 'What it does'], rows });
}

/** The arguments, operations and options of a command. Of the shared options, it has only the names. */
export function optionsTable([name = '']: readonly string[]): string {
  const command = allCommands().find((each) => each.name() === name);
  if (command === undefined) return '';
  const candidates = command.options.filter(isShared);
  // In an edition that has none of these options, their common row would be empty.
  const shared = candidates.every((option) => describeForPages(option).condition !== undefined) ? [] : candidates;
  const operations = Object.entries(loadCommand(name).operations ?? {});
  const rows = [
    ...(operations.length > 0
      ? operations.map(([words, help]) => [codeCell(words), meaningCell(help)])
      : command.registeredArguments.map(argumentRow)),
    ...command.options.filter((option) => !shared.includes(option)).map((option) => optionRow(option)),
    ...(shared.length > 0
      ? [[cell(shared.map(optionName).join('')), cell('See <a href="grading.html#shared-options">Shared options</a>.')]]
      : []),
  ];
  return htmlTable({ label: `Options of ${name}`, columns: [`npx typekv ${name} …`, 'Meaning'], rows });
}

/** The options that several commands define in the same way. */
export function sharedOptionsTable(): string {
  const shared = allCommands().flatMap(({ options }) => options.filter(isShared));
  const rows = [...new Map(shared.map((option) => [definitionOf(option), option])).values()].map((option) =>
    optionRow(option, conditionFor(commandsWith(option))),
  );
  return htmlTable({ label: 'Shared options', columns: ['Option', 'Meaning'], rows });
}

function isShared(option: Option): boolean {
  return commandsWith(option).length > 1;
}

function commandsWith(option: Option): string[] {
  const isSame = (other: Option): boolean => other.long === option.long && definitionOf(other) === definitionOf(option);
  return allCommands().flatMap((command) => (command.options.some(isSame) ? command.name() : []));
}

function definitionOf(option: Option): string {
  return optionRow(option).join('');
}

function argumentRow(argument: Argument): string[] {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return [codeCell(argument.required ? `<${name}>` : `[${name}]`), meaningCell(argument.description)];
}

/** @param onlyIf the editions that have the option, unless the option itself says so */
function optionRow(option: Option, onlyIf?: string): string[] {
  const { description, defaultText, condition = onlyIf } = describeForPages(option);
  const choices = option.argChoices ?? [];
  const namesChoices = choices.every((choice) => `${option.flags} ${description}`.includes(choice));
  const notes = [
    option.mandatory && 'required',
    !namesChoices && `one of ${choices.join(', ')}`,
    defaultText !== undefined && `default: ${defaultText}`,
    option.envVar !== undefined && `environment variable: ${option.envVar}`,
  ].filter((note) => note !== false);
  const meaning = notes.length === 0 ? description : `${description} (${notes.join('; ')})`;
  return [codeCell(option.flags), meaningCell(meaning, condition)];
}

function optionName(option: Option): string {
  const { condition } = describeForPages(option);
  const name = `<code>${option.long}</code> `;
  return condition === undefined ? name : `<!-- if ${condition} -->${name}<!-- end -->`;
}

/** A help text as a sentence, with the names of options as code. The comments for editions stay comments. */
function meaningCell(text: string, condition?: string): string {
  const sentence = text.replace(/^[a-z]+(?= )/, (word) => word[0]!.toUpperCase() + word.slice(1));
  const pieces = sentence.replace(/\.?$/, '.').split(/(<!--.*?-->)/);
  const html = pieces.map((piece, i) =>
    i % 2 === 1 ? piece : escapeMarkup(piece).replace(/--[a-z][a-z-]*/g, '<code>$&</code>'),
  );
  return cell(html.join('') + (condition === undefined ? '' : ` <!-- only if ${condition} -->`));
}

/** Reads the names of the command line from its help. */
import type { Names } from './names';

/** Returns all that `typekv` prints for these words. */
export type Print = (...words: string[]) => Promise<string>;

export async function commandNames(print: Print): Promise<Names> {
  const help = await print('--help');
  const names: Record<string, string[]> = { typekv: optionNames(help) };
  for (const [command] of rows(help, 'Commands')) {
    const name = firstWord(command);
    const commandHelp = await print(name, '--help');
    names[`typekv ${name}`] = [...(await operationNames(name, commandHelp, print)), ...optionNames(commandHelp)];
  }
  return names;
}

/** Each option, its allowed values as in `--engine=mem`, and its environment variable. */
function optionNames(help: string): string[] {
  return rows(help, 'Options').flatMap(([term, description]) => {
    const flags = term.match(/(?<=^|, )-[\w-]+/g) ?? [];
    const choices = /\(choices: ((?:"[^"]*",? ?)+)/.exec(description)?.[1]!.match(/[^", ]+/g) ?? [];
    const variables = description.match(/(?<=env: )\w+/g) ?? [];
    return [...flags, ...choices.map((choice) => `${flags.at(-1)}=${choice}`), ...variables];
  });
}

/** The description of the first argument lists the operations, or says that the bare command lists them. */
async function operationNames(command: string, help: string, print: Print): Promise<string[]> {
  const [argument, description] = rows(help, 'Arguments')[0] ?? [];
  if (argument !== 'action' && argument !== 'words') return [];
  if (description!.endsWith('lists them')) return (await print(command)).match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [];
  const [list] = description!.split('. ');
  return list!.split(/, (?:or )?/).map(firstWord);
}

/** The terms and descriptions below a heading of the help. */
function rows(help: string, heading: string): (readonly [term: string, description: string])[] {
  // The commands can be in several groups, such as `Commands for students:`.
  const groups = help.matchAll(new RegExp(`^${heading}(?: for .*)?:\\n((?: .*\\n?)+)`, 'gm'));
  const section = [...groups].map(([, group]) => group).join('');
  const lines = section.replaceAll(/\n {3,}/g, ' ').match(/\S.*/g) ?? [];
  return lines.map((line) => {
    const [term, ...description] = line.split(/ {2,}/);
    return [term!, description.join(' ')];
  });
}

function firstWord(text: string): string {
  return text.split(' ')[0]!;
}

/**
 * An option that the user gives has its effect, or is refused before the command runs. Each command exports one rule
 * per option, which says when the option has no effect. An option without a rule is always refused.
 */
import type { Command, Option } from 'commander';

import { UsageError } from '#grader/usage-error';

/**
 * Decides about an option that the user gave. A value that is redundant but true is accepted, such as `--seeds 1` with
 * `--seed`, so that scripts keep working.
 *
 * @param words the arguments of the command, without its options
 * @returns false if the option is accepted. Otherwise the end of the sentence "--NAME has no effect …"
 */
export type OptionRule<Flags> = (flags: Flags, words: readonly string[]) => string | false;

/** The rules of a command, by the name of each option in its flags. */
export type OptionRules<Flags> = Readonly<Record<keyof Flags, OptionRule<Flags>>>;

/** Gives several options the same rule. */
export function sameRule<Flags, Name extends string>(
  names: readonly Name[],
  rule: OptionRule<Flags>,
): Record<Name, OptionRule<Flags>> {
  return Object.fromEntries(names.map((name) => [name, rule])) as Record<Name, OptionRule<Flags>>;
}

/** The rules of options that have their effect in every command line that commander accepts. */
export function always<Name extends string>(...names: Name[]): Record<Name, OptionRule<unknown>> {
  return sameRule(names, () => false);
}

/** The options on the command line. Defaults and values from the environment do not count. */
export function givenOptions(command: Command): Option[] {
  return command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
}

/** @throws UsageError that names each given option without an effect */
export function refuseIgnoredOptions(command: Command, rules: Partial<Record<string, OptionRule<never>>> = {}): void {
  const refusals = givenOptions(command).flatMap((option) => {
    const reason = rules[option.attributeName()]?.(command.opts() as never, command.args) ?? `on ${command.name()}`;
    return reason === false ? [] : [`${option.long} has no effect ${reason}.`];
  });
  if (refusals.length > 0) throw new UsageError(refusals.join('\n'));
}

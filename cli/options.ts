import { type Command, InvalidArgumentError, Option } from 'commander';

import { hasReferenceOf, thisEdition } from '#grader/edition';
import { IS_INSTALLED } from '#grader/root';
import type { TestTexts } from '#grader/run/plan/plan';

/** The option `--solution`. Only its default differs between commands. */
export function solutionOption(defaultValue: 'labs' | 'reference'): Option {
  const values = thisEdition().reference.size > 0 ? 'labs|reference|PATH' : 'labs|PATH';
  return new Option(`--solution <${values}>`, 'whose code').default(defaultValue);
}

/**
 * The option `--solution` for commands that need working code.
 * @param part the part that the command needs; this edition of the course may lack its reference
 */
export function workingSolutionOption(part: string): Option {
  return solutionOption(hasReferenceOf([part]) ? 'reference' : 'labs');
}

export function workersOption(): Option {
  return new Option('--workers <n>', 'number of processes (default: one per core)').argParser(positiveInteger);
}

/** These options may be repeated: each use adds to the value. */
const REPEATABLE = new WeakSet<Option>();

/** An option that may be repeated. */
export function repeatable<Value>(
  flags: string,
  description: string,
  add: (text: string, before?: Value) => Value,
): Option {
  const option = new Option(flags, `${description}; repeatable`).argParser<Value | undefined>(add);
  REPEATABLE.add(option);
  return option;
}

/** `--test`: a text, or a list if the option is repeated. */
export function testOption(): Option {
  return repeatable<TestTexts>('--test <text>', 'only tests whose name or title contains this text', (text, before) =>
    before === undefined ? text : [before, text].flat(),
  );
}

/** An option with a comma-separated list. */
export function listOption(flags: string, description: string): Option {
  return repeatable<string>(flags, description, (list, before) => (before === undefined ? list : `${before},${list}`));
}

export function assumeOption(): Option {
  return listOption('--assume <parts>', 'take these parts (comma-separated) from the reference').hideHelp(
    thisEdition().reference.size === 0,
  );
}

/** An option that only a checkout accepts: see `requireCheckout`. The help of the package does not offer it. */
export function checkoutOption(flags: string, description: string): Option {
  return new Option(flags, description).hideHelp(IS_INSTALLED);
}

/** If a non-repeatable option is given several times, the last value wins. Calls `warn` for each ignored value. */
export function reportReplacedValues(command: Command, warn: (line: string) => void): void {
  // An option and its negation, such as `--guided` and `--no-guided`, share an attribute.
  const values = new Map<string, string>();
  for (const option of command.options) {
    if (REPEATABLE.has(option)) continue;
    command.on(`option:${option.name()}`, (value: string = option.long!) => {
      const before = values.get(option.attributeName());
      if (before !== undefined && before !== value)
        warn(`${option.long} is repeated: only ${value} counts, not ${before}.`);
      values.set(option.attributeName(), value);
    });
  }
}

/** Parses an integer that is at least 1. */
export function positiveInteger(text: string): number {
  const value = integer(text);
  if (value === 0) throw new InvalidArgumentError('Expected a whole number above 0.');
  return value;
}

/** Parses an integer that is at least 0. */
export function integer(text: string): number {
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text)))
    throw new InvalidArgumentError('Expected a whole number.');
  return Number(text);
}

/** Reads the port of the first store. It leaves room for the ports of the other stores. */
export function port(text: string): number {
  const value = integer(text);
  if (value < 1 || value > 65_000) throw new InvalidArgumentError('Expected a port from 1 to 65000.');
  return value;
}

const UNITS: Readonly<Record<string, number>> = { '': 1, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };

/** Reads a number of bytes, at least 1: `500`, `500KiB`, `64MiB`, `1GiB`. */
export function byteSize(text: string): number {
  const [, digits, unit = ''] = /^(\d+) ?(KiB|MiB|GiB)?$/.exec(text) ?? [];
  const value = Number(digits) * UNITS[unit]!;
  if (!Number.isSafeInteger(value) || value === 0)
    throw new InvalidArgumentError('Expected a number of bytes, such as 500KiB or 64MiB.');
  return value;
}

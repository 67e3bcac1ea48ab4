import { type Command, InvalidArgumentError, Option } from 'commander';

import type { Action } from '#cli/commands';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { PLACE_RULES, addPlaceOptions } from '#operations/cluster-place';
import { type ChangefeedFlags, changefeed } from '#operations/changefeed/changefeed';
import { workingSolutionOption } from '#cli/options';

export function define(command: Command): Action {
  addPlaceOptions(command)
    .addOption(
      new Option('--ca <file>', 'the certificate of the authority, if connections are encrypted').env('TYPEKV_CA'),
    )
    .addOption(new Option('--token-file <file>', 'a file with the token of the cluster').env('TYPEKV_TOKEN_FILE'))
    .option(
      '--from <timestamp>',
      'begin after this timestamp; 0: with the first change (default: now; with --copy-to: 0)',
      timestamp,
    )
    .option(
      '--position <file>',
      'remember in this file how far the feed was printed, and continue there, unless --from is later',
    )
    .option('--prefix <key>', 'only keys that begin with this text')
    .addOption(
      new Option('--table <name>', 'the rows of a SQL table, as in test.users').conflicts(['prefix', 'copyTo', 'hex']),
    )
    .option('--skip-copies', 'leave out what was copied from another cluster')
    .option('--resolved', 'also print up to which timestamp the feed is complete')
    .option('--once', 'end when all changes up to now are printed')
    .addOption(
      new Option(
        '--copy-to <cluster>',
        'apply the changes to another cluster: its directory, or the address of a store. It remembers the ' +
          'position, too. Without --prefix, which may be empty, it refuses a source with SQL tables or raw keys',
      ).conflicts('position'),
    )
    .option('--hex', 'keys and values are hexadecimal')
    .addOption(workingSolutionOption('lab6c', 'whose lab6c merges the changes, and whose lab6a reads the rows'));
  return (flags: ChangefeedFlags) => changefeed(flags);
}

export const optionRules: OptionRules<ChangefeedFlags> = {
  ...PLACE_RULES,
  ...always('from', 'position', 'prefix', 'table', 'skipCopies', 'once', 'copyTo', 'solution'),
  // The other cluster may need the files.
  ...sameRule(
    ['ca', 'tokenFile'],
    (flags: ChangefeedFlags, words) => flags.copyTo === undefined && PLACE_RULES.ca(flags, words),
  ),
  resolved: ({ copyTo }) => copyTo !== undefined && 'with --copy-to, which prints nothing',
  hex: ({ copyTo, prefix }) =>
    copyTo !== undefined && prefix === undefined && 'with --copy-to, unless you give --prefix',
};

function timestamp(text: string): bigint {
  if (!/^\d{1,20}$/.test(text) || BigInt(text) >= 2n ** 64n)
    throw new InvalidArgumentError('Expected a timestamp, as the feed prints them.');
  return BigInt(text);
}

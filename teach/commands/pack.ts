import { statSync } from 'node:fs';
import { basename } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { listOption } from '#cli/options';
import { packEdition } from '#cli/pack/pack-edition';
import { revealedFolders } from '#teach/revealed-folders';
import { print } from '#cli/print';
import { UsageError } from '#grader/usage-error';

interface PackFlags {
  readonly out: string;
  readonly withoutSolutions?: boolean;
  readonly reveal?: string;
}

export function define(command: Command): Action {
  command
    .requiredOption('--out <FILE>', 'the file to write: typekv.tgz')
    .option('--without-solutions', 'leave out the reference')
    .addOption(listOption('--reveal <parts>', 'with --without-solutions: parts whose reference stays, for --assume'));
  return pack;
}

/** Writes TypeKV as an npm package into a file that a class can install. */
async function pack({ out, withoutSolutions = false, reveal }: PackFlags): Promise<ExitCode> {
  if (!out.endsWith('.tgz')) throw new UsageError(`--out ${out}: npm installs only files whose names end with .tgz.`);
  if (reveal !== undefined && !withoutSolutions) throw new UsageError('--reveal needs --without-solutions.');
  const revealed = revealedFolders(reveal ?? '');
  await packEdition(out, withoutSolutions ? revealed : undefined);
  const solutions = !withoutSolutions
    ? 'with the reference'
    : revealed.size === 0
      ? 'without solutions'
      : `with the reference of ${[...revealed].join(', ')}`;
  print(
    `Wrote ${out}, ${solutions} (${(statSync(out).size / 1e6).toFixed(1)} MB). A student begins with: ` +
      `npx ./${basename(out)} init my-kv`,
  );
  return EXIT.pass;
}

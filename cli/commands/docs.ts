import { existsSync } from 'node:fs';
import { join } from 'node:path';

import type { Command } from 'commander';

import { type RenderOptions, fromCheckout, requireCheckout, requireTeach } from '#cli/checkout';
import { projectSite, publicSite } from '#cli/docs/project-site';
import { SiteStamp } from '#cli/docs/site-stamp';
import { checkWritable, filesOfSite, writeSite } from '#cli/docs/write-site';
import { IS_INSTALLED } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import type { Action } from '#cli/commands';
import { findPage, pageNamed } from '#cli/docs/find-page';
import { openPage, pageUrl } from '#cli/docs/open-page';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { checkoutOption, instructorOption } from '#cli/options';
import { print } from '#cli/print';
import { showProgress } from '#cli/progress/progress';

interface DocsFlags extends Omit<RenderOptions, 'first'> {
  readonly open: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[page]', 'the page to open, or one of its sections: lab2b, lab1#durability')
    .option('--output <dir>', 'folder for the site', 'site')
    .option('--no-open', 'do not open the page, even if the output is a terminal')
    .addOption(instructorOption('--without-solutions', 'leave out the reference and the answers'))
    .addOption(checkoutOption('--check', 'only check links, anchors and blocks; write nothing'));
  return IS_INSTALLED ? docsOfPackage : docsOfCheckout;
}

export const optionRules: OptionRules<DocsFlags> = {
  ...always('open', 'withoutSolutions', 'check'),
  output: ({ check }) => check === true && 'with --check, which writes nothing',
};

/** Shows the documentation of an installed TypeKV, which contains the pages already rendered. */
async function docsOfPackage(page: string | undefined, flags: DocsFlags): Promise<ExitCode> {
  const { output, check, withoutSolutions } = flags;
  if (check === true) requireCheckout('--check');
  if (withoutSolutions === true) requireTeach('--without-solutions');
  showProgress('Writing the pages');
  const files = await (withoutSolutions === true ? publicSite() : projectSite('.'));
  const address = findPage(page ?? 'index', [...files.keys()]);
  if (filesOfSite(output).length === 0 && [...files.keys()].some((path) => existsSync(join(output, path))))
    throw new UsageError(
      `The folder ${output} has files that the pages would replace. Name another folder with --output.`,
    );
  writeSite(output, files);
  return show(address, flags);
}

async function docsOfCheckout(page: string | undefined, flags: DocsFlags): Promise<ExitCode> {
  const { output, check, withoutSolutions } = flags;
  if (check === true) return checkPages(page, flags);
  checkWritable(output);
  const stamp = new SiteStamp(output, { withoutSolutions });
  let isShown = false;
  const showPage = (): ExitCode => {
    if (!isShown) show(findPage(page ?? 'index', filesOfSite(output)), flags);
    isShown = true;
    return EXIT.pass;
  };
  if (stamp.isCurrent()) print(`The pages in ${output} are up to date.`);
  else {
    showProgress('Reading the pages');
    // Somebody at a terminal gets the page as soon as it exists. A program gets it when the site is complete.
    const first = process.stdout.isTTY ? { page: pageNamed(page ?? 'index'), ready: showPage } : undefined;
    const pages = await fromCheckout('renderSite')({ ...flags, first });
    if (pages === undefined) return EXIT.failed;
    stamp.save();
    print(`Wrote ${pages} pages to ${output}.`);
  }
  return showPage();
}

async function checkPages(page: string | undefined, flags: DocsFlags): Promise<ExitCode> {
  if (page !== undefined) throw new UsageError(`--check checks all pages, and opens none. Leave out ${page}.`);
  showProgress('Reading the pages');
  const pages = await fromCheckout('renderSite')(flags);
  if (pages === undefined) return EXIT.failed;
  print(`No problems found in ${pages} pages.`);
  return EXIT.pass;
}

/** @param address a URL relative to the site: `lab1.html#durability` */
function show(address: string, { output, open }: DocsFlags): ExitCode {
  print(`Open this page in a browser:\n${pageUrl(output, address)}`);
  if (open && process.stdout.isTTY) openPage(output, address);
  return EXIT.pass;
}

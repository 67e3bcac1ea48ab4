import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Command } from 'commander';

import { type RenderOptions, fromCheckout, fromTeach, requireCheckout, requireTeach } from '#cli/checkout';
import { type LabPage, labPagesOfEdition, withLabPages } from '#cli/docs/lab-pages';
import { projectSite, publicSite } from '#cli/docs/project-site';
import { SiteStamp } from '#cli/docs/site-stamp';
import { checkWritable, filesOfSite, readSite, writeSite } from '#cli/docs/write-site';
import { EDITION } from '#grader/catalogue/course';
import { IS_INSTALLED } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import type { Action } from '#cli/commands';
import { findPage, pageNamed } from '#cli/docs/find-page';
import { openPage, pageUrl } from '#cli/docs/open-page';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { checkoutOption, instructorOption } from '#cli/options';
import { print, warnOnce } from '#cli/print';
import { showProgress } from '#cli/progress/progress';

interface DocsFlags extends Omit<RenderOptions, 'first'> {
  readonly open: boolean;
  readonly course?: string;
}

/** The options as the user gave them. */
interface GivenFlags extends Omit<DocsFlags, 'output'> {
  readonly output?: string;
  readonly withSolutions?: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[page]', 'the page to open, or one of its sections: lab2b, lab1#durability')
    .option('--output <dir>', 'folder for a site to publish, without solutions (default: site, for your own reading)')
    .option('--with-solutions', 'with --output: also write the solutions that you have, and your work in labs/')
    .option('--no-open', 'do not open the page, even if the output is a terminal')
    .addOption(instructorOption('--course <file>', 'add the pages of the labs that this course file lists'))
    .addOption(instructorOption('--without-solutions', 'leave out the solutions (the default with --output)'))
    .addOption(checkoutOption('--check', 'only check links, anchors and blocks; write nothing'));
  return docs;
}

export const optionRules: OptionRules<GivenFlags> = {
  ...always('open', 'course', 'withSolutions', 'check'),
  withoutSolutions: ({ withSolutions }) => withSolutions === true && 'with --with-solutions',
  output: ({ check }) => check === true && 'with --check, which writes nothing',
};

/** The pages in `site/` are for the user, who has the solutions anyway. Those in a named folder may be published. */
function docs(page: string | undefined, flags: GivenFlags): Promise<ExitCode> {
  const { output, withSolutions = false } = flags;
  if (flags.withoutSolutions === true) requireTeach('--without-solutions');
  const withoutSolutions = flags.withoutSolutions ?? (output !== undefined && !withSolutions);
  return (IS_INSTALLED ? docsOfPackage : docsOfCheckout)(page, {
    ...flags,
    output: output ?? 'site',
    withoutSolutions,
  });
}

/** Shows the documentation of an installed TypeKV, which contains the pages already rendered. */
async function docsOfPackage(page: string | undefined, flags: DocsFlags): Promise<ExitCode> {
  const { output, check, withoutSolutions } = flags;
  if (check === true) requireCheckout('--check');
  const labs = labPages(flags);
  const [name = ''] = page?.split('#') ?? [];
  EDITION.requireUsed(name, EDITION.partsNamed(name) ?? []);
  showProgress('Writing the pages');
  const files = await (withoutSolutions === true ? publicSite(labs) : projectSite('.', labs));
  const address = findPage(
    page ?? (EDITION.hasOnlyOwnLabs ? labs[0]!.name : 'index'),
    [...files.keys()],
    namesOf(labs),
  );
  if (filesOfSite(output).length === 0 && [...files.keys()].some((path) => existsSync(join(output, path))))
    throw new UsageError(
      `The folder ${output} has files that the pages would replace. Name another folder with --output.`,
    );
  writeSite(output, files);
  return show(address, flags);
}

async function docsOfCheckout(page: string | undefined, flags: DocsFlags): Promise<ExitCode> {
  const { output, check, withoutSolutions } = flags;
  const labs = labPages(flags);
  if (check === true) return checkPages(page, flags);
  checkWritable(output);
  // A changed lab only replaces its pages. The site is built again if one of them must go.
  const options = { withoutSolutions, labs: labs.map(({ name, stubs }) => [name, Object.keys(stubs)]) };
  const stamp = new SiteStamp(output, options);
  const addLabs = (): void => {
    if (labs.length > 0) writeSite(output, withLabPages(readSite(output), labs));
  };
  let isShown = false;
  const showPage = (): ExitCode => {
    if (!isShown) show(findPage(page ?? 'index', filesOfSite(output), namesOf(labs)), flags);
    isShown = true;
    return EXIT.pass;
  };
  if (stamp.isCurrent()) {
    addLabs();
    // The old stamp has the files as they were before.
    if (labs.length > 0) new SiteStamp(output, options).save();
    print(`The pages in ${output} are up to date.`);
  } else {
    showProgress('Reading the pages');
    // Somebody at a terminal gets the page as soon as it exists. A program gets it when the site is complete.
    const isWaiting = process.stdout.isTTY && labs.length === 0;
    const first = isWaiting ? { page: pageNamed(page ?? 'index'), ready: showPage } : undefined;
    const pages = await fromCheckout('renderSite')({ ...flags, first });
    if (pages === undefined) return EXIT.failed;
    addLabs();
    stamp.save();
    print(`Wrote ${pages + labs.length} pages to ${output}.`);
  }
  return showPage();
}

/** The pages of the own labs: those of the course file, or else those of this edition. */
function labPages({ course, withoutSolutions }: DocsFlags): readonly LabPage[] {
  if (course === undefined) return labPagesOfEdition();
  requireTeach('--course');
  return fromTeach('labPagesOfCourse')(course, withoutSolutions !== true);
}

function namesOf(labs: readonly LabPage[]): readonly string[] {
  return labs.map(({ name }) => name);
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
function show(asked: string, { output, open, withoutSolutions }: DocsFlags): ExitCode {
  const address = existingAddress(asked, output);
  if (withoutSolutions === true) print('These pages have the stubs, and no solutions.');
  print(`Open this page in a browser:\n${pageUrl(output, address)}`);
  if (open && process.stdout.isTTY) openPage(output, address);
  return EXIT.pass;
}

/** A stored result or a comment of an earlier release may name a section that is gone. Its page is still of use. */
function existingAddress(address: string, output: string): string {
  const [page = '', encoded = ''] = address.split('#');
  const anchor = decodeURIComponent(encoded);
  // The playground reads its part and task from the address.
  if (anchor === '' || page === 'playground.html') return address;
  if (readFileSync(join(output, page), 'utf8').includes(` id="${anchor.normalize('NFC')}"`)) return address;
  warnOnce(`the page has no section '${anchor}', so it opens at the top.`);
  return page;
}

/**
 * Builds the documentation site of an installed TypeKV. It uses the prerendered pages, and inserts the student's own
 * files into the pages that show `labs/`. It also completes the playground.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { stubTexts } from '#cli/pack/stub-texts';
import { withHelpOfProject } from '#cli/project/help-level';
import { EDITION } from '#grader/catalogue/course';
import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';
import type { HelpLevel } from '#harness/report/report-data';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { decodeText, encodingProblem } from '#kit/decode-text';

import { withReference } from './edition-page';
import { type LabPage, codeBlock, withLabPages } from './lab-pages';
import { fileOfSourcePage } from './output-path';
import { withPlaygroundData } from './playground-data';
import { filesOfSite } from './write-site';

/** In a prerendered page of the package, this placeholder marks where the student's file is inserted. */
export const OWN_FILE = '<!-- the file in your project -->';

/** The folders of the prerendered pages in `dist/`. */
export const SITES = { students: 'site', instructors: 'teach/site' } as const;

/** The files of a site, by their paths in it. */
type SiteFiles = ReadonlyMap<string, string>;

/** The pages of this edition and of some own labs, for the user who works in the folder `project`. */
export async function projectSite(project: string, labs: readonly LabPage[] = []): Promise<SiteFiles> {
  const { kind, reference } = thisEdition(EDITION);
  const site = kind === 'students' ? SITES.students : SITES.instructors;
  const show = (path: string): string => ownFile(resolve(project, path));
  const { help } = withHelpOfProject(EDITION, project);
  // The author of a lab has no project with its files, and sees the stubs.
  return withLabPages(await completeSite(site, reference, show, help), labs, kind === 'students' ? show : undefined);
}

/** The pages that an instructor can publish: those for students, with the stubs and without solutions. */
export async function publicSite(labs: readonly LabPage[] = []): Promise<SiteFiles> {
  const stubs = await stubTexts(EDITION);
  const show = (path: string): string => codeBlock(stubs.get(path)!);
  return withLabPages(await completeSite(SITES.students, new Set(), show, EDITION.help), labs);
}

/** @param show renders a file of `labs/` */
async function completeSite(
  site: string,
  reference: ReadonlySet<string>,
  show: (path: string) => string,
  help: HelpLevel,
): Promise<SiteFiles> {
  const rendered = join(PROJECT_ROOT, 'dist', site);
  const files = filesOfSite(rendered).map((path) => {
    const text = withReference(reference, readFileSync(join(rendered, path), 'utf8'));
    return [path, text.replace(OWN_FILE, () => show(fileOfSourcePage(path)))] as const;
  });
  return withPlaygroundData(new Map(files), reference, await stubTexts(EDITION), help);
}

/**
 * Renders the student's file for embedding. A plain link would not work: browsers treat `.ts` as video and download it.
 */
function ownFile(file: string): string {
  const path = `<code>${escapeMarkup(file)}</code>`;
  if (!existsSync(file)) return `<p>Your project has no file ${path}.</p>\n`;
  const editor = escapeMarkup(`vscode://file${pathToFileURL(file).pathname}`);
  return `<p>Your file is ${path}. <a href="${editor}">Open it in VS Code</a>, or in another editor.</p>
<p>This was its text when you last ran <code>npx typekv docs</code>:</p>
${codeOf(file)}`;
}

function codeOf(file: string): string {
  const bytes = readFileSync(file);
  const problem = encodingProblem(bytes);
  if (problem !== undefined) return `<p>The file cannot be shown: ${escapeMarkup(problem)}.</p>\n`;
  return codeBlock(decodeText(bytes));
}

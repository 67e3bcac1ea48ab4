import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Course } from '#grader/catalogue/course';
import { IS_INSTALLED, userProject } from '#grader/root';
import { PAGE_PATH, withDocsCommands } from '#harness/report/what-to-read';
import { withSlashes } from '#server/system/paths';

import type { TextOutput } from './terminal';

export interface PageReader {
  readonly isInstalled: boolean;
  /** See `linkedPages`. */
  readonly linked?: string | undefined;
}

const OUTPUT_READER: PageReader = IS_INSTALLED
  ? { isInstalled: true, linked: linkedPages(userProject(), process.stdout, process.env) }
  : { isInstalled: false };

/**
 * Rewrites page names in a text (`docs/lab1.md#durability`) so that the user can open them. A checkout has these files;
 * a project that uses the npm package gets a command instead: `npx typekv docs lab1#durability`, or a link in VS Code's
 * terminal. The author of a lab gets the path of its page.
 */
export function pagePaths(text: string, course: Course, { isInstalled, linked } = OUTPUT_READER): string {
  return text.replaceAll(PAGE_PATH, (path, name: string) => {
    const own = course.partOfPage(path)?.source;
    if (own !== undefined) return withSlashes(relative('.', own.page));
    if (linked !== undefined) return `${linked}/${name}.md`;
    return isInstalled ? withDocsCommands(path) : path;
  });
}

/**
 * The URL of the folder with the pages, if the output goes to VS Code's terminal. Only a URL opens a rendered page at a
 * section: VS Code ignores the line after a path, and cannot follow a terminal's hyperlink on a remote machine.
 */
export function linkedPages(
  project: string | undefined,
  out: TextOutput,
  { TERM_PROGRAM }: NodeJS.ProcessEnv,
): string | undefined {
  if (project === undefined || out.isTTY !== true || TERM_PROGRAM !== 'vscode') return undefined;
  // From the real path of a linked package, the links of the pages would not reach the student's files.
  return pathToFileURL(join(project, 'node_modules', 'typekv', 'docs')).href;
}

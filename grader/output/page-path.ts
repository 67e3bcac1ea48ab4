import { relative } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { IS_INSTALLED } from '#grader/root';
import { withSlashes } from '#server/system/paths';

/**
 * Rewrites page names in a text (`docs/lab1.md#durability`) so that the user can open them. A checkout has these files;
 * a project that uses the npm package gets a command instead: `npx typekv docs lab1#durability`. The author of a lab
 * gets the path of its page.
 */
export function pagePaths(text: string, course = EDITION, isInstalled = IS_INSTALLED): string {
  return text.replaceAll(/(?<![\w/])docs\/([\w-]+)\.md/g, (path, name: string) => {
    const own = course.partOfPage(path)?.source;
    if (own !== undefined) return withSlashes(relative('.', own.page));
    return isInstalled ? `npx typekv docs ${name}` : path;
  });
}

import { IS_INSTALLED } from '#grader/root';

/**
 * Rewrites page names in a text (`docs/lab1.md#durability`) so that the user can open them. A checkout has these files;
 * a project that uses the npm package gets a command instead: `npx typekv docs lab1#durability`.
 */
export function pagePaths(text: string, isInstalled = IS_INSTALLED): string {
  return isInstalled ? text.replaceAll(/(?<![\w/])docs\/([\w-]+)\.md/g, 'npx typekv docs $1') : text;
}

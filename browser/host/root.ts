/** The browser's replacement for `grader/root.ts`. */
export const PROJECT_ROOT = process.cwd();

export const IS_INSTALLED = false;

export function userProject(): undefined {
  return undefined;
}

/** The modules that a page has for extra tests. */

/** The modules outside of the kit. */
export const PAGE_MODULES = ['#grader/lab/index', 'node:assert', 'node:assert/strict'] as const;

/** The files of kit that need Node, and cannot run in a browser. */
const NODE_ONLY =
  /^(?:engines\/(?:level|conformance(?:\.ts|\/lifecycle|\/model)|make-folder)|make-folder|.*\.test\.ts$)/;

/** @param name `#kit/bytes` */
export function isPageModule(name: string): boolean {
  if (name.startsWith('#kit/')) return !NODE_ONLY.test(`${name.slice('#kit/'.length)}.ts`);
  return (PAGE_MODULES as readonly string[]).includes(name);
}

import type { PageScript } from '#grader/output/html-bundle';

/** The script of the page of a class. */
export const CLASS_PAGE_SCRIPT: PageScript = {
  name: 'class-page',
  entryPoint: 'browser/class-overview/main.ts',
  sources: ['browser/class-overview', 'browser/report'],
};

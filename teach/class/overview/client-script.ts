import type { PageScript } from '#grader/output/html-bundle';

/** The browser script of the overview page, which shows the results of a class of students. */
export const CLASS_PAGE_SCRIPT: PageScript = {
  name: 'teach/class-page',
  entryPoint: 'browser/class-overview/main.ts',
};

import { PROJECT_ROOT } from '#grader/root';
import { cachedBuild } from '#tools/package/cached-build';
import { renderSite } from '#tools/site/render-site';

/** Fills a folder with the site of this checkout. All tests share one build of it. */
export function writeOurSite(output: string): Promise<void> {
  return cachedBuild({ name: 'site', root: PROJECT_ROOT, output }, async () => {
    if ((await renderSite({ output })) === undefined) throw new Error('The pages have problems: see above.');
  });
}

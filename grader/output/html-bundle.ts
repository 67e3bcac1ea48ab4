import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { cachedBundle } from '#harness/typescript/cached-bundles';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';

import { withLicences } from './licence-notices';

/** The script of a page, in several source files. */
export interface PageScript {
  /** The name of the bundle in `dist/`. */
  readonly name: string;
  readonly entryPoint: string;
}

const REPORT_PAGE: PageScript = { name: 'report-page', entryPoint: BUNDLE_OPTIONS.entryPoints[0] };

/**
 * Returns the bundled script of a page, by default of the report page. The bundle is built on first use (0.1 to 0.2 s),
 * and cached. The npm package ships it prebuilt.
 * @throws if esbuild is not installed
 */
export function htmlBundle(script = REPORT_PAGE): string {
  if (IS_INSTALLED) return readFileSync(join(PROJECT_ROOT, 'dist', `${script.name}.js`), 'utf8');
  const { code, inputs } = cachedBundle(PROJECT_ROOT, BUNDLE_OPTIONS, script.entryPoint);
  return withLicences(code, inputs);
}

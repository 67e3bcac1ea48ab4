/**
 * Compiles the programs in `dist/` of the npm package.
 *
 * - `index.js` is the client for programs. It loads the modules of `kit/` that the program can load, too, so classes of
 *   errors are the same.
 * - `kit/` is for projects of students, who import it as `typekv/kit/…`.
 * - `kv.js` is the command `kv`, and `report-page.js` and `status-page.js` are the scripts of pages.
 *
 * `tools/package/build-dist.ts` adds the debugger and the pages. Everything else runs from its sources, as in a
 * checkout.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { type BuildOptions, buildSync } from 'esbuild';

import { STATUS_PAGE_SCRIPT } from '#operations/cluster/status-page/status-page';
import { htmlBundle } from '#grader/output/html-bundle';
import { withLicences } from '#grader/output/licence-notices';
import { bundleProgram } from '#harness/typescript/bundled-program';
import { compilerCommand } from '#grader/run/compiler';
import { treeFiles } from '#server/system/list-files';

const ROOT = join(__dirname, '..', '..');

/** The names by which the compiled files and their types import each other. */
const IMPORTS = { '#kit/*': './kit/*.js', '#cluster/*': './cluster/*.js', '#server/*': './server/*.js' };

/** The entry point of the client library. The packages `typekv` and `typekv-client` both export it. */
export const CLIENT_MODULE = 'server/connect/connect';

export const FOR_NODE = {
  absWorkingDir: ROOT,
  platform: 'node',
  target: 'node26',
  format: 'cjs',
  keepNames: true,
} satisfies BuildOptions;

function compileKit(output: string): void {
  const names = treeFiles(join(ROOT, 'kit'));
  const sources = names.filter(
    (name) => /\.(?:ts|json)$/.test(name) && !/(?:\.test|conformance(?:.lifecycle|.model)?)\.ts$/.test(name),
  );
  const entryPoints = sources.map((name) => join('kit', name));
  buildSync({ ...FOR_NODE, entryPoints, outbase: '.', outdir: output, loader: { '.json': 'copy' } });
}

/** Writes the declarations of `kit/`, the client and the Raft node, and of all that they import. */
export function writeTypes(output: string, ...options: readonly string[]): void {
  const [program, ...first] = compilerCommand();
  const words = [...first, '-p', __dirname, '--outDir', output, ...options];
  const { status } = spawnSync(program, words, { stdio: 'inherit' });
  if (status !== 0) throw new Error('the types of the package were not written: see the errors above');
}

/**
 * A declaration map leads an editor from a declaration to its source. The compiler names the source in the checkout,
 * but the package has its own beside `dist/`.
 */
function writeTypesWithMaps(output: string): void {
  writeTypes(output, '--declarationMap');
  for (const path of treeFiles(output, '.').filter((each) => each.endsWith('.d.ts.map'))) {
    const map = JSON.parse(readFileSync(join(output, path), 'utf8')) as object;
    const source = posix.relative(posix.dirname(`/dist/${path}`), `/${path.replace(/\.d\.ts\.map$/, '.ts')}`);
    writeFileSync(join(output, path), JSON.stringify({ ...map, sources: [source] }));
  }
}

/** @param output the folder `dist/` of the package, as an absolute path */
export function compilePrograms(output: string): void {
  writeTypesWithMaps(output);
  writeFileSync(join(output, 'package.json'), `${JSON.stringify({ imports: IMPORTS }, null, 2)}\n`);
  compileKit(output);
  const client = { entryPoints: [`${CLIENT_MODULE}.ts`], outfile: join(output, 'index.js') };
  buildSync({ ...FOR_NODE, ...client, bundle: true, packages: 'external', external: ['#kit/*'] });
  const kv = bundleProgram(ROOT, 'operations/kv/main.ts');
  writeFileSync(join(output, 'kv.js'), withLicences(kv.code, kv.inputs));
  writeFileSync(join(output, 'report-page.js'), htmlBundle());
  writeFileSync(join(output, 'status-page.js'), htmlBundle(STATUS_PAGE_SCRIPT));
}

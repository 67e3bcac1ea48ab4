/**
 * Builds `dist/`, the compiled files of the npm package. `npm pack` runs this program.
 *
 * - `index.js` is the client for programs. It loads the modules of `kit/` that the program can load, too, so classes of errors are the same.
 * - `kit/` is for projects of students, who import it as `typekv/kit/…`.
 * - `kv.js` is the command `kv`, and `report-page.js` and `status-page.js` are the scripts of pages.
 *
 * `browser/build/package-debugger.ts` adds the programs of the debugger. Everything else runs from its sources, as in a checkout.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { type BuildOptions, buildSync } from 'esbuild';

import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { compilerCommand } from '#tools/typescript/compiler';

import { bundleProgram } from '../typescript/bundled-program.js';

/** The scripts of pages, by the names that `htmlBundle` uses. */
const PAGES = {
  'report-page': BUNDLE_OPTIONS.entryPoints[0],
  'status-page': 'cli/cluster/status-page/client/main.ts',
};

const ROOT = join(__dirname, '..', '..');
const OUTPUT = join(ROOT, 'dist');

/** The names by which the compiled files and their types import each other. */
const IMPORTS = { '#kit/*': './kit/*.js', '#cluster/*': './cluster/*.js' };

const FOR_NODE = { absWorkingDir: ROOT, platform: 'node', target: 'node20', format: 'cjs', keepNames: true } satisfies BuildOptions;

function compileKit(): void {
  const names = readdirSync(join(ROOT, 'kit'), { recursive: true, encoding: 'utf8' });
  const sources = names.filter((name) => /\.(?:ts|json)$/.test(name) && !/\.test\.ts$|conformance/.test(name));
  const entryPoints = sources.map((name) => join('kit', name));
  buildSync({ ...FOR_NODE, entryPoints, outbase: '.', outdir: OUTPUT, loader: { '.json': 'copy' } });
}

function writeTypes(): void {
  const [program, ...first] = compilerCommand();
  const { status } = spawnSync(program, [...first, '-p', __dirname], { stdio: 'inherit' });
  if (status !== 0) throw new Error('the types of the package were not written: see the errors above');
}

rmSync(OUTPUT, { recursive: true, force: true });
writeTypes();
writeFileSync(join(OUTPUT, 'package.json'), `${JSON.stringify({ imports: IMPORTS }, null, 2)}\n`);
compileKit();
const client = { entryPoints: ['cluster/database/connect.ts'], outfile: join(OUTPUT, 'index.js') };
buildSync({ ...FOR_NODE, ...client, bundle: true, packages: 'external', external: ['#kit/*'] });
writeFileSync(join(OUTPUT, 'kv.js'), bundleProgram(ROOT, 'cli/kv/main.ts').code);
for (const [name, entryPoint] of Object.entries(PAGES))
  buildSync({ ...BUNDLE_OPTIONS, absWorkingDir: ROOT, entryPoints: [entryPoint], write: true, outfile: join(OUTPUT, `${name}.js`) });

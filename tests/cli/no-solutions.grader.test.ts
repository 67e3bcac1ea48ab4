/**
 * Goal: what is made for students has no solution, unless an option asks for it. Method: copy the checkout, and put
 * markers into its reference, its solved `labs/`, the folder of a part, and the secret files of an own lab. Then search
 * every byte of what the checkout and its npm package write, also in compressed and encoded form, and of what the
 * sandbox shows.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, inflateRawSync, inflateSync } from 'node:zlib';

import { unzipSync } from 'fflate';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { needing } from '#harness/testing/missing-programs';
import { treeFiles } from '#server/system/list-files';
import { findSandbox } from '#teach/class/jobs/sandbox';
import { SECRET, sampleLab, writeCourse } from '#teach/own-tests/testing/sample-course';

import { UserFolder } from './testing/user-folder';

/** A marker must not occur in this file, because a page links to it, and so the site shows it. */
const markerOf = (kind: string): string => `${kind}-marker-7c2d`;
const MARKERS = { labs: markerOf('labs'), reference: markerOf('reference'), ownLab: SECRET, part: markerOf('part') };

const PART = 'grader/parts/lab3b';
const PUBLIC_FILES = ['contracts/planted.ts', 'costs/planted.ts', 'tests/planted.ts'];
const PRIVATE_FOLDERS = [
  ...['allowed-choices', 'designs', 'mutants', 'requirements', 'screens', 'second-solution', 'variations'],
  'unknown',
];
/** Most of these names could match a pattern for public files, or a rule of npm. */
const PLANTED_NAMES = ['planted.txt', 'README.md', 'properties.ts', 'tests/index.ts', 'costs/workloads.ts'];
const PRIVATE_FILES = [
  ...PRIVATE_FOLDERS.flatMap((folder) => PLANTED_NAMES.map((name) => `${folder}/${name}`)),
  ...['unknown.ts', 'README.md', 'tests.ts', 'tests-old/index.ts'],
];

const user = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-no-solutions-')));
const checkout = user.folder('checkout');
const COURSE = '--course course/course.yml';

/** The marker is in the body of each exported function, as a text that no minifier removes. */
function markFunctions(folder: string, marker: string): void {
  for (const path of treeFiles(checkout.path, folder).filter((each) => /(?<!\.test)\.ts$/.test(each))) {
    const statement = `if (Math.abs(1) < 0) throw new Error('${marker}');`;
    checkout.write(path, checkout.read(path).replace(/^export (?:async )?function .*\{$/gm, `$&\n  ${statement}`));
  }
}

function solveLabs(): void {
  cpSync(join(checkout.path, 'reference'), join(checkout.path, 'labs'), { recursive: true });
  markFunctions('labs', MARKERS.labs);
  const edited = 'labs/lab1/raw-api.ts';
  checkout.write(edited, `/** ${MARKERS.labs} */\n${checkout.read(edited)}`);
  for (const added of [`lab1/${MARKERS.labs}.ts`, 'lab1/own.test.ts', 'helpers/own.ts', 'notes.md'])
    checkout.write(`labs/${added}`, `export const own = () => new NotImplemented('${MARKERS.labs}');\n`);
}

function plantFilesInPart(): void {
  for (const path of PUBLIC_FILES) checkout.write(`${PART}/${path}`, 'export {};\n');
  for (const path of PRIVATE_FILES) checkout.write(`${PART}/${path}`, `export const planted = '${MARKERS.part}';\n`);
}

/** Those of the planted files that a list of paths has. */
function plantedIn(listing: string): string[] {
  const paths = listing.split('\n');
  return [...PUBLIC_FILES, ...PRIVATE_FILES].filter((file) => paths.some((path) => path.endsWith(`${PART}/${file}`)));
}

beforeAll(async () => {
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(user.path, 'node_modules'));
  await checkout.output(`(cd "${PROJECT_ROOT}" && git ls-files -z -co --exclude-standard | tar --null -cT -) | tar -x`);
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(checkout.path, 'node_modules'));
  solveLabs();
  plantFilesInPart();
  markFunctions('reference', MARKERS.reference);
  const mutant = `# ${SECRET}\nfile: add.ts\nfind: to + step\nreplace: to - step\n`;
  writeCourse(join(user.path, 'course'), { ...sampleLab(), 'add-one/mutants/subtracts.yml': mutant });
  await checkout.output('npm pack --ignore-scripts=false --pack-destination ..');
  await user.output('mv typekv-*.tgz package.tgz');
  await user.folder('teaching/node_modules/typekv').output('tar xzf ../../../package.tgz --strip-components=1');
});

afterAll(() => rmSync(user.path, { recursive: true }));

/** At least 100 characters. `{100,}` would overflow the stack on a long word. */
const BASE64 = /(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{100}[A-Za-z0-9+/]*/g;

/** The bytes as text, and the texts of all that they hold in compressed form or in Base64. */
function decodings(bytes: Buffer): string[] {
  const text = bytes.toString('latin1');
  const inflated = [gunzipSync, inflateSync, inflateRawSync].flatMap((inflate) => {
    try {
      return [inflate(bytes)];
    } catch {
      return [];
    }
  });
  const encoded = text.match(BASE64) ?? [];
  return [text, ...[...inflated, ...encoded.map((word) => Buffer.from(word, 'base64'))].flatMap(decodings)];
}

/** The names of the markers in a file, or in the names and the files of a folder. */
function markersIn(name: string): string[] {
  const path = join(user.path, name);
  const paths = statSync(path).isFile() ? [''] : treeFiles(path, '.', { isSkipped: () => false });
  const texts = [...paths, ...paths.flatMap((each) => decodings(readFileSync(join(path, each))))];
  return Object.entries(MARKERS).flatMap(([kind, marker]) => (texts.some((text) => text.includes(marker)) ? kind : []));
}

test("the npm package has the reference, but nothing of the checkout's labs/", () => {
  expect(markersIn('package.tgz')).toEqual(['reference']);
});

test('of the folder of a part, the npm package has only the listed names', async () => {
  expect(plantedIn(await user.output('tar tzf package.tgz'))).toEqual(PUBLIC_FILES);
});

const withSandbox = needing('a bubblewrap that may create namespaces', findSandbox().sandbox !== undefined);

/** Runs a shell command in the sandbox of the checkout, after a process has loaded and so cached a solution. */
function inSandbox(command: string): Promise<string> {
  user.write(
    'job/labs/run.js',
    `require('../../checkout/reference/lab1/raw-api.ts');
    require('../../checkout/${PART}/second-solution/properties.ts');
    const { findSandbox } = require('../../checkout/teach/class/jobs/sandbox.ts');
    const command = ${JSON.stringify(['sh', '-c', command])};
    const [program, ...words] = findSandbox().sandbox.wrap(process.cwd() + '/job', command);
    require('node:child_process').execFileSync(program, words, { stdio: 'inherit' });`,
  );
  return user.output('node -r ./checkout/harness/typescript/register.js job/labs/run.js');
}

withSandbox.test('of the folder of a part, the sandbox of a checkout shows only the listed names', async () => {
  expect(plantedIn(await inSandbox(`find "${checkout.path}/grader"`))).toEqual(PUBLIC_FILES);
});

withSandbox.test('the sandbox of a checkout shows the cache of compiled code, but no solution in it', async () => {
  const search = (text: string): Promise<string> => inSandbox(`grep -rlE '${text}' "${checkout.path}/.cache" | wc -l`);
  expect([await search('function findSandbox'), await search(`${MARKERS.reference}|${MARKERS.part}`)]).toEqual([
    '1\n',
    '0\n',
  ]);
});

describe.each([
  ['checkout', 'node checkout/typekv', ['labs', 'reference', 'ownLab']],
  ['package', 'node teaching/node_modules/typekv/typekv', ['reference', 'ownLab']],
])('in a %s', (kind, typekv, allMarkers) => {
  test('pack has no solution', async () => {
    const printed = await user.output(`${typekv} pack ${COURSE} --guided --out edition.tgz`);
    expect(markersIn('edition.tgz')).toEqual([]);
    expect(printed).toContain('npx ./edition.tgz init my-kv');
  });

  test("Gradescope's archive has no solution", async () => {
    await user.output(`${typekv} gradescope lab3b --out autograder.zip`);
    const files = Object.entries(unzipSync(readFileSync(join(user.path, 'autograder.zip'))));
    mkdirSync(join(user.path, 'autograder'), { recursive: true });
    for (const [name, bytes] of files) writeFileSync(join(user.path, 'autograder', name), bytes);
    expect(markersIn('autograder')).toEqual([]);
    expect(plantedIn(await user.output('tar tzf autograder/typekv.tgz'))).toEqual(PUBLIC_FILES);
  });

  test('pack --with-solutions has the solutions, and does not offer the file to students', async () => {
    const printed = await user.output(`${typekv} pack ${COURSE} --with-solutions --out staff.tgz`);
    expect(markersIn('staff.tgz')).toEqual(['reference', 'ownLab']);
    expect(printed).toContain('For students, leave out --with-solutions.');
    expect(printed).not.toContain('A student begins');
  });

  test('plain docs has the solutions, and a published site has none, even in the same folder', async () => {
    await user.output(`${typekv} docs ${COURSE}`);
    expect(markersIn('site')).toEqual(allMarkers);
    await user.output(`${typekv} docs ${COURSE} --output site`);
    expect(markersIn('site')).toEqual([]);
    // These pages have the solution of the example that `lab new` copies.
    expect(treeFiles(user.path, 'site').filter((path) => /write-a-lab|\/teach\//.test(path))).toEqual([]);
    for (const path of ['source/labs/lab1/raw-api.ts.html', 'assets/playground/files.js'])
      expect(user.read(`site/${path}`)).toContain('lab1: rawGet');
    await user.output(`${typekv} docs ${COURSE} --output site --with-solutions`);
    expect(markersIn('site')).toEqual(allMarkers);
    await user.output(`${typekv} docs ${COURSE} --without-solutions`);
    expect(markersIn('site')).toEqual([]);
  });

  test('init writes stubs and keeps the reference, but its project publishes neither solution', async () => {
    const project = user.folder(`of-${kind}`);
    await user.output(`${typekv} init of-${kind} --guided --no-install`);
    expect([markersIn(`of-${kind}/labs`), markersIn(`of-${kind}`)]).toEqual([[], ['reference']]);
    await project.folder('node_modules/typekv').output('tar xzf ../../.typekv/typekv-*.tgz --strip-components=1');
    project.write('labs/lab1/raw-api.ts', `// ${MARKERS.labs}\n`);
    await project.output('node node_modules/typekv/typekv docs');
    await project.output('node node_modules/typekv/typekv docs --output public');
    expect([markersIn(`of-${kind}/site`), markersIn(`of-${kind}/public`)]).toEqual([['labs', 'reference'], []]);
  });
});

test('pack refuses to reveal an open part, until its assignment has a deadline that is over', async () => {
  const reveal = (assignments: string): ReturnType<UserFolder['run']> => {
    user.write('course/two.yml', `timezone: UTC\nlabs: [add-one]\nassignments:\n${assignments}`);
    const options = '--course course/two.yml --assignment a --without-solutions --reveal add-one';
    return user.run(`node checkout/typekv pack ${options} --out two.tgz`);
  };
  const closed = '  a: { parts: [add-one], deadline: 2001-01-01 12:00 }\n';
  for (const deadline of ['', ', deadline: 2099-01-01 12:00']) {
    const { status, stderr } = await reveal(`${closed}  retake: { parts: [add-one]${deadline} }\n`);
    expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining('the assignment retake')]);
    expect(statSync(join(user.path, 'two.tgz'), { throwIfNoEntry: false })).toBeUndefined();
  }
  expect((await reveal(`${closed}  retake: { parts: [add-one], deadline: 2002-01-01 12:00 }\n`)).status).toBe(0);
  expect(markersIn('two.tgz')).toEqual(['ownLab']);
});

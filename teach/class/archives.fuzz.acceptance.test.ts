/**
 * Goal: no archive of one student keeps another from being read, or causes an internal error.
 * Method: generate archives with odd entries, damage some, and read them in a class with one good neighbour.
 */
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { fuzz, mutatedBytes } from '#harness/testing/fuzz';
import { type RawEntry, rawTar, rawZip } from '#teach/hand-in/testing/raw-archives';
import { API, STORAGE, SampleFolder, project, work, zip } from '#teach/hand-in/testing/sample-hand-ins';

import { readClass } from './read-class';

const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
const NEIGHBOUR = zip(project('kv', 'ada'));

const NAMES = [
  ...['labs', 'lab1', 'Lab1', 'kv', API, STORAGE, 'raw-api (1).ts', 'util.ts', 'package.json', 'node_modules'],
  ...['.git', 'HEAD', '..', '.', '', 'C:', 'a\\b', 'a\0b.ts', 'a\nb', 'u\u0308.ts', '__proto__', '__MACOSX'],
  ...['Eve_7_assignsubmission_file', 'submission_1', 'submission_metadata.yml', 'eve_123_text.html'],
  `${'n'.repeat(300)}.ts`,
];
/** These are rare, because it takes long to make so many folders. */
const DEEP_PATHS = ['a/'.repeat(290), 'labs/'.repeat(310), 'a/'.repeat(4_000)];
const TEXTS = [
  ...['', '{}', work('bob'), "import './util'; import '../util';", "import '../package.json/util';"],
  ...["import './u\0til';", 'a\0b\0', '\ufeff', 'submission_1:\n  :submitters: [[', '# v2 git bundle\n'],
];

function randomEntry(random: RandomIntegers, depth: number): RawEntry {
  const names = Array.from({ length: 1 + random.below(3) }, () =>
    random.pick(random.below(300) === 0 ? DEEP_PATHS : NAMES),
  );
  const path = random.pick(['', 'kv/', 'kv/labs/', 'kv/labs/lab1/']) + names.join('/');
  if (depth < 2 && random.chance(20))
    return { path: path + random.pick(['.zip', '.tgz', '']), content: randomArchive(random, depth + 1) };
  if (random.chance(10))
    return {
      path,
      link: { type: random.pick(['Link', 'SymbolicLink']), target: random.pick([path, `kv/labs/lab1/${API}`, '..']) },
    };
  const size = random.chance(5) ? random.pick([0, 1, 1e6 + 1, 2 ** 32 - 2]) : undefined;
  return { path, content: Buffer.from(random.pick(TEXTS)), size };
}

function randomArchive(random: RandomIntegers, depth = 0): Buffer {
  const folder = random.pick(['kv/labs/lab1/', 'kv/labs/lab1/', '']);
  const solution = [API, STORAGE].map((name) => ({ path: folder + name, content: Buffer.from(random.pick(TEXTS)) }));
  const odd = Array.from({ length: random.below(6) }, () => randomEntry(random, depth));
  const entries = [...(random.chance(depth === 0 ? 90 : 30) ? solution : []), ...odd];
  const damaged = (bytes: Buffer): Buffer => (random.chance(25) ? mutatedBytes(random, bytes) : bytes);
  return random.pick([
    () => damaged(rawZip(entries)),
    () => damaged(rawZip(entries, { isZip64: true })),
    () => damaged(rawTar(entries)),
    () => damaged(gzipSync(damaged(rawTar(entries)))),
  ])();
}

/** The archives are in a folder, are arguments themselves, or are in the download of a platform. */
function writeClass(random: RandomIntegers, folder: SampleFolder, bob: Buffer): readonly string[] {
  const layout = random.pick(['folder', 'arguments', 'Moodle']);
  if (layout !== 'Moodle') {
    folder.write({ 'submissions/ada.zip': NEIGHBOUR, 'submissions/bob.zip': bob });
    return layout === 'folder' ? ['submissions'] : ['submissions/ada.zip', 'submissions/bob.zip'];
  }
  const entries = [
    { path: 'ada_1_assignsubmission_file/kv.zip', content: NEIGHBOUR },
    { path: 'bob_2_assignsubmission_file/kv.zip', content: bob },
  ];
  folder.write({ 'all.zip': random.pick([rawZip, rawTar])(entries) });
  return ['all.zip'];
}

test('the neighbour of any archive is read, and the archive is read or has a reason that is no internal error', () =>
  fuzz('archives', 60, async (random) => {
    const folder = new SampleFolder();
    try {
      const paths = writeClass(random, folder, randomArchive(random)).map((path) => join(folder.path, path));
      const { submissions } = await readClass(paths, { selection, skipsRemote: true });
      const [neighbours, others] = [true, false].map((is) => submissions.filter(({ name }) => (name === 'ada') === is));
      expect(neighbours!.map(({ files, problem }) => [files.size, problem])).toEqual([[2, undefined]]);
      expect(others!.length).toBeGreaterThan(0);
      for (const { key, files, problem, notes } of others!) {
        expect(files.size > 0).toBe(problem === undefined);
        expect([problem?.reason, ...notes].join()).not.toMatch(/internal error|Cannot read prop|is not a function/i);
        // `class` writes the files of each submission to disk.
        folder.write(Object.fromEntries([...files].map(([path, bytes]) => [`out/${key}/${path}`, bytes])));
      }
      return 1;
    } finally {
      folder.remove();
    }
  }));

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { type Zippable, strToU8, zipSync } from 'fflate';

import type { Course } from '#grader/catalogue/course';
import { type AutograderStep, fromCheckout } from '#cli/checkout';
import { packEdition } from '#cli/pack/pack-edition';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { shellCommand } from '#grader/shell-command';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import type { GradescopePolicy } from '#teach/course/gradescope-score';

export interface Autograder {
  readonly course: Course;
  /** The folders of the parts that a student hands in. */
  readonly parts: readonly string[];
  /** The command-line arguments that follow `typekv grade`. */
  readonly words: readonly string[];
  /** The time limit of the grade, in seconds. */
  readonly seconds: number;
  /**
   * The folders of the parts that the grader takes from the reference solution. The archive contains no other
   * solutions.
   */
  readonly reference: ReadonlySet<string>;
  /** The weights and deadlines of the course file, if there is one. */
  readonly policy?: GradescopePolicy;
}

const PACKAGE = { name: 'autograder', private: true, dependencies: { typekv: 'file:typekv.tgz' } };

/** The archive that an instructor uploads: `setup.sh`, `run_autograder`, and TypeKV as a package. */
export async function autograderArchive(autograder: Autograder): Promise<Uint8Array> {
  const { course, parts, words, seconds, reference, policy } = autograder;
  const hasHiddenTests = (course.files?.hidden ?? []).length > 0;
  const values = {
    NODE_VERSION: process.versions.node,
    ARGUMENTS: shellCommand(words, 'linux'),
    PARTS: parts.join(' '),
    SECONDS: String(seconds),
  };
  const files = {
    'setup.sh': withMode(0o755, strToU8(template('setup.sh', values))),
    run_autograder: withMode(0o755, strToU8(template('run_autograder', values))),
    'read-submission.js': withMode(0o644, await programOf('read-submission')),
    ...(policy && {
      'apply-course.js': withMode(0o644, await programOf('apply-course')),
      'policy.json': withMode(0o644, strToU8(JSON.stringify({ ...policy, hasHiddenTests }))),
    }),
    'package.json': withMode(0o644, strToU8(`${JSON.stringify(PACKAGE, null, 2)}\n`)),
    'typekv.tgz': withMode(0o644, await packedEdition(reference, course)),
  };
  return zipSync(files, { mtime: '2000-01-01T00:00:00' });
}

/** A file with the mode that it gets on Unix. */
function withMode(mode: number, bytes: Uint8Array): Zippable[string] {
  const [unix, regularFile] = [3, 0o100000];
  return [bytes, { os: unix, attrs: (regularFile + mode) * 2 ** 16 }];
}

/** The npm package has the steps prebuilt, and a checkout builds them on demand. */
async function programOf(step: AutograderStep): Promise<Uint8Array> {
  if (IS_INSTALLED) return readFileSync(join(PROJECT_ROOT, 'dist', 'teach', `${step}.js`));
  return fromCheckout('bundleStep')(step);
}

function template(name: string, values: Readonly<Record<string, string>>): string {
  const text = readFileSync(join(PROJECT_ROOT, 'teach', 'gradescope', 'template', name), 'utf8');
  return text.replace(/@([A-Z_]+)@/g, (_, key: string) => values[key]!);
}

async function packedEdition(reference: ReadonlySet<string>, course: Course): Promise<Uint8Array> {
  const folder = makeTemporaryFolder('typekv-autograder-');
  try {
    const file = join(folder, 'typekv.tgz');
    // Hidden tests are included: students cannot download an autograder.
    await packEdition(file, { reference, course });
    return readFileSync(file);
  } finally {
    discardFiles(folder);
  }
}

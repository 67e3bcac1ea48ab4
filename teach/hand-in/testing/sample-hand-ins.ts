import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { zipSync } from 'fflate';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { isSameCode } from '#teach/class/similarity/same-code';
import { withoutTypes } from '#teach/class/similarity/syntax-tree';
import type { HandIn, HandInOptions } from '#teach/hand-in/hand-in';
import { readHandIn } from '#teach/hand-in/read-hand-in';

export type Files = Readonly<Record<string, string | Uint8Array>>;

export const [API, STORAGE] = ['raw-api.ts', 'standalone-storage.ts'];

/** The text of a written file. Two versions differ in their code, and not only in a comment. */
export const work = (version: string): string => `import '#kit/errors'; // ${version}\nvoid '${version}';\n`;
export const stub = (name: string): string => readFileSync(join(PROJECT_ROOT, 'labs', 'lab1', name), 'utf8');

/** The two files of lab1 in a folder: stubs, or a version of the student's work. */
export function lab1(folder: string, version: string): Files {
  const text = (name: string): string => (version === 'stubs' ? stub(name) : work(version));
  return Object.fromEntries([API, STORAGE].map((name) => [join(folder, name), text(name)]));
}

export function project(folder: string, version: string): Files {
  return { [join(folder, 'package.json')]: '{}', ...lab1(join(folder, 'labs', 'lab1'), version) };
}

export function zip(files: Files): Buffer {
  return Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, Buffer.from(text)]))),
  );
}

/** The versions of the graded files, or the state of the problem. */
export function outcome({ files, problem }: HandIn): string {
  const versions = [...files.values()].map(
    (bytes) => /^import '#kit\/errors'; \/\/ (.*)/.exec(decodeText(bytes))?.[1] ?? 'stubs',
  );
  return problem?.state ?? versions.join();
}

/** A temporary folder in which a test makes hand-ins. */
export class SampleFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'typekv-test-'));

  write(files: Files): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.path, name)), { recursive: true });
      writeFileSync(join(this.path, name), content);
    }
  }

  bytes(name: string): Buffer {
    return readFileSync(join(this.path, name));
  }

  /** @param time the date of new commits */
  git(folder: string, words: string, time = '2030-01-01T00:00:00Z'): string {
    const user = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
    // Without these, git starts a second process after each commit, and copies sample hooks into each repository.
    const lean = ['-c', 'maintenance.auto=false', '-c', 'init.templateDir='];
    const options = {
      cwd: join(this.path, folder),
      env: { ...process.env, GIT_COMMITTER_DATE: time, GIT_AUTHOR_DATE: time },
      stdio: 'pipe',
    } as const;
    return execFileSync('git', [...user, ...lean, ...words.split(' ')], options)
      .toString()
      .trim();
  }

  /** Reads files and folders of this folder as the items of one hand-in. */
  read(names: readonly string[], options: Partial<HandInOptions> = {}): Promise<HandIn> {
    const items = names.map((name) => ({ kind: 'path' as const, path: join(this.path, name), name, source: name }));
    return readHandIn(items, { course: EDITION, parts: ['lab1'], isSameCode, withoutTypes, ...options });
  }

  handIn(files: Files, options?: Partial<HandInOptions>): Promise<HandIn> {
    this.write(files);
    return this.read([...new Set(Object.keys(files).map((path) => path.split('/')[0]!))], options);
  }

  remove(): void {
    rmSync(this.path, { recursive: true });
  }
}

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

import { DOCUMENTS } from '#cli/docs/navigation';
import { PROJECT_ROOT } from '#grader/root';

import { type Ended, ended, withoutNpm } from './run-typekv';

/** A folder in which a user types commands. For tests. */
export class UserFolder {
  /** @param programs folders that come first in `PATH` */
  constructor(
    readonly path: string,
    private readonly programs: readonly string[] = [],
  ) {}

  /** Returns a subfolder whose commands run with the same `PATH`. */
  folder(name: string): UserFolder {
    return new UserFolder(join(this.path, name), this.programs);
  }

  run(command: string): Promise<Ended> {
    mkdirSync(this.path, { recursive: true });
    // Remove `node_modules/.bin` from PATH. If the tests run under npm, it has added the checkout's tools there, which
    // a user would not have.
    const ofSystem = process.env['PATH']!.split(delimiter).filter(
      (folder) => !folder.endsWith(join('node_modules', '.bin')),
    );
    const env = { ...withoutNpm(), PATH: [...this.programs, ...ofSystem].join(delimiter) };
    return ended(spawn(command, { cwd: this.path, env, shell: true }));
  }

  /** The output of a command that must succeed. */
  async output(command: string): Promise<string> {
    const { status, stdout, stderr } = await this.run(command);
    if (status !== 0) throw new Error(`${command} ended with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }

  read(name: string): string {
    return readFileSync(join(this.path, name), 'utf8');
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), text);
  }
}

/** The command that starts the TypeKV of this checkout, in any folder. */
export const TYPEKV_OF_CHECKOUT = `node "${join(PROJECT_ROOT, 'typekv')}"`;

/** An example program from a documentation page, with the output that the page shows for `npx ts-node FILE`. */
export interface PageScript {
  readonly file: string;
  readonly code: string;
  readonly output: string;
}

/** The scripts of the manual. Those of a lesson depend on each other, so only `tests/pages` runs them. */
export function pageScripts(): readonly PageScript[] {
  return DOCUMENTS.filter((name) => !/^docs\/lab\d/.test(name)).flatMap((name) => {
    const page = readFileSync(join(PROJECT_ROOT, name), 'utf8');
    return [...page.matchAll(/^\$ npx ts-node (\S+)\n(.*?)^```$/gms)].map(({ index, 1: file, 2: output }) => {
      const [, code] = [...page.slice(0, index).matchAll(/^```ts\n(.*?)^```$/gms)].at(-1)!;
      return { file: file!, code: code!, output: output! };
    });
  });
}

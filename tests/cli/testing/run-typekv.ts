import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `node typekv …` in the folder of the project. For tests. */
export function runTypekv(...words: string[]): Promise<Ended> {
  return ended(startTypekv(...words));
}

export function startTypekv(...words: string[]): ChildProcess {
  return spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], { cwd: PROJECT_ROOT, env: withoutNpm() });
}

/** Runs `node typekv …` with a breakpoint at `FILE:LINE`, and prints each pause there. See `breakpoint-probe.js`. */
export function runTypekvWithProbe(breakpoint: string, ...words: string[]): Promise<Ended> {
  const probe = join(__dirname, 'breakpoint-probe.js');
  const env = { ...withoutNpm(), BREAKPOINT: breakpoint };
  return ended(
    spawn(process.execPath, ['-r', probe, join(PROJECT_ROOT, 'typekv'), ...words], { cwd: PROJECT_ROOT, env }),
  );
}

export interface Pause {
  /** The line of the source: `raw-api.ts:12`. */
  readonly place: string;
  /** The number of scripts that the debugger has for this file. */
  readonly copies: number;
  /** The value of the expression, or the error that it throws. */
  readonly value: unknown;
}

/** Runs `node typekv …` under a debugger that evaluates an expression at each pause. See `pause-probe.js`. */
export async function debugTypekv(expression: string, ...words: string[]): Promise<Ended & { pauses: Pause[] }> {
  const probe = join(__dirname, 'pause-probe.js');
  const env = { ...withoutNpm(), EXPRESSION: expression };
  const end = await ended(
    spawn(process.execPath, ['-r', probe, join(PROJECT_ROOT, 'typekv'), ...words], { cwd: PROJECT_ROOT, env }),
  );
  return { ...end, pauses: [...end.stdout.matchAll(/^paused (.*)$/gm)].map(([, json]) => JSON.parse(json!) as Pause) };
}

/** Runs `npm run …` in the folder of the project, as a user types it. */
export function runNpm(...words: string[]): Promise<Ended> {
  return ended(spawn('npm', ['run', ...words], { cwd: PROJECT_ROOT, env: withoutNpm() }));
}

/** Runs `npx typekv …` in the folder of the project, as a user types it. */
export function runNpx(...words: string[]): Promise<Ended> {
  return ended(spawn('npx', ['typekv', ...words], { cwd: PROJECT_ROOT, env: withoutNpm() }));
}

/** The command after `Repeat` in the output of a grade, as a user copies it: with its continued lines. */
export function repeatCommand(stdout: string): string {
  return /^Repeat +((?:.*\\\n)*.*)/m.exec(stdout)![1]!;
}

/** A log gets such lines only if a command is slow, which depends on the machine. */
const PROGRESS_LINE = /^.* \.\.\. \d+ s\n/gm;

export function ended(child: ChildProcess): Promise<Ended> {
  let [stdout, stderr] = ['', ''];
  child.stdout!.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  child.stderr!.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  return new Promise((resolve) =>
    child.on('close', (status) => resolve({ status, stdout, stderr: stderr.replace(PROGRESS_LINE, '') })),
  );
}

/** Resolves with the output of a process as soon as it matches, or when the process has ended. */
export function untilPrinted(child: ChildProcess, pattern: RegExp): Promise<string> {
  let output = '';
  return new Promise((resolve) => {
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (chunk: Buffer) => pattern.test((output += chunk.toString())) && resolve(output));
    child.on('close', () => resolve(output));
  });
}

/**
 * The environment without npm's variables, because the tests may themselves run under npm. Only the registry settings
 * are kept.
 */
export function withoutNpm(): NodeJS.ProcessEnv {
  const ofNpm = /^npm_(?!config_(?:registry|cafile|cache|(?:https_)?proxy)$)/;
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofNpm.test(name)));
}

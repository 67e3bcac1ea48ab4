/** Measures the wall time from a save until `next --watch` shows the failure. It needs Linux. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';

import { tasksOfCourse } from '#cli/next/tasks';
import { CLEAR_SCREEN } from '#cli/watch-solution';
import { EDITION } from '#grader/catalogue/course';
import { editedPaths } from '#grader/mutants/edits';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { select } from '#grader/run/plan/plan';
import { shellCommand } from '#grader/shell-command';
import { assert } from '#kit/assert';
import { decodeText } from '#kit/decode-text';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';

import { sampleTree } from '../jest/process-times.js';
import { median } from './comparison';
import { type GradedMutant, chooseMutants } from './failing-grades';

export interface SaveTime {
  /** The id of the mutant. */
  readonly id: string;
  /** The median of its saves, for each checkout. */
  readonly seconds: readonly number[];
}

/** What a terminal has shown, some time after a save. */
export interface Frame {
  readonly seconds: number;
  /** Counts the times that the screen was cleared. A screen can arrive in several frames. */
  readonly screen: number;
  readonly text: string;
}

const SAVES = 3;

/** One run of the benchmark. Its solutions and reports are in a temporary folder, which `cleanUp` removes. */
export class SavesBench {
  private readonly folder = makeTemporaryFolder('typekv-bench-');
  private readonly ending = new AbortController();
  private watches: readonly Watch[] = [];

  /** @param checkouts the folders of the versions of TypeKV that take turns */
  constructor(private readonly checkouts: readonly string[]) {}

  /** @param measured is called with each result as soon as it is known */
  async run(count: number, seed: number, measured: (time: SaveTime) => void): Promise<readonly SaveTime[]> {
    const times: SaveTime[] = [];
    for (const graded of drawMutants(count, seed)) {
      times.push({ id: graded.mutant.id, seconds: await this.measure(graded) });
      measured(times.at(-1)!);
    }
    return times;
  }

  /** Stops the watches, and removes the files. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await this.stopWatches();
    removeFolder(this.folder);
  }

  private async measure(graded: GradedMutant): Promise<readonly number[]> {
    const { signal } = this.ending;
    signal.throwIfAborted();
    this.watches = this.checkouts.map((checkout, i) => new Watch(checkout, join(this.folder, String(i)), graded));
    for (const watch of this.watches) await watch.idle(signal);
    const seconds = this.watches.map((): number[] => []);
    for (let save = 0; save < SAVES; save++)
      for (const [i, watch] of this.watches.entries()) seconds[i]!.push(await watch.save(signal));
    await this.stopWatches();
    return seconds.map(median);
  }

  private async stopWatches(): Promise<void> {
    await Promise.all(this.watches.map((watch) => watch.stop()));
  }
}

export function drawMutants(count: number, seed: number): readonly GradedMutant[] {
  const lotOf = ({ mutant }: GradedMutant): string => createHash('sha256').update(`${seed} ${mutant.id}`).digest('hex');
  return chooseMutants(count, (mutants, size) =>
    mutants.toSorted((one, other) => (lotOf(one) < lotOf(other) ? -1 : 1)).slice(0, size),
  );
}

/** When the new failure was first shown. If it ever gets a place, it counts only with that place. */
export function secondsUntilShown(frames: readonly Frame[]): number | undefined {
  const old = new Set(frames.filter(({ text }) => text.includes('Old result.')).map(({ screen }) => screen));
  const failures = frames.filter(({ screen, text }) => text.includes('FAILED') && !old.has(screen));
  return (failures.find(({ text }) => /FAILED[^]*\.ts:\d+/.test(text)) ?? failures[0])?.seconds;
}

/** A watch is idle if all its processes together use at most this much processor time in half a second. */
const [IDLE_SECONDS, IDLE_MS] = [0.035, 500];

/** A watch that stands at the task whose test kills a mutant. */
class Watch {
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;
  private readonly file: string;
  private savedAtMs = performance.now();
  private screen = '';
  private frames: Frame[] = [];

  constructor(checkout: string, home: string, { mutant, part }: GradedMutant) {
    removeFolder(home);
    const problem = injectMutant(mutant, home);
    assert(problem === undefined, `${mutant.id} does not apply: ${problem}`);
    this.file = join(home, editedPaths(mutant.edits)[0]!);
    const { parts, tests } = select({ parts: [part] }, EDITION);
    const task = tasksOfCourse(parts, tests, EDITION).find((each) =>
      each.tests.some(({ test }) => test.id === mutant.kill!.test),
    );
    const chosen = task!.tests.flatMap(({ test }) => ['--test', test.id]);
    const words = [join(checkout, 'typekv'), 'next', part, '--watch', '--solution', './reference', ...chosen];
    const command = `stty rows 40 columns 120; exec ${shellCommand([process.execPath, ...words])}`;
    // A student's watch remembers results, which it would not do in continuous integration.
    const env = { ...process.env, CI: '', TERM: 'xterm', SHELL: '/bin/sh' };
    this.child = spawn('script', ['-qc', command, '/dev/null'], { cwd: home, env });
    this.closed = once(this.child, 'close');
    this.child.stdin!.on('error', () => undefined);
    this.child.stdout!.setEncoding('utf8').on('data', (chunk: string) => this.read(chunk));
  }

  /** Saves a text that no cache has seen, and returns the seconds until its failure was shown. */
  async save(signal: AbortSignal): Promise<number> {
    const text = `// ${performance.timeOrigin + performance.now()}\n${decodeText(readFileSync(this.file))}`;
    [this.screen, this.frames, this.savedAtMs] = ['', [], performance.now()];
    writeFileSync(this.file, text);
    await this.idle(signal);
    return secondsUntilShown(this.frames)!;
  }

  /** Waits until a failure is shown, and all work after it is done. */
  async idle(signal: AbortSignal): Promise<void> {
    const seconds = new Map<number, number>();
    for (let before = -Infinity, quiet = 0; quiet < 2 || secondsUntilShown(this.frames) === undefined;) {
      await sleep(IDLE_MS, undefined, { signal });
      const now = sampleTree(this.child.pid!, seconds);
      quiet = now - before <= IDLE_SECONDS ? quiet + 1 : 0;
      before = now;
      assert(quiet < 20, `the watch is idle, but shows no failure:\n${this.screen}`);
    }
  }

  async stop(): Promise<void> {
    this.child.stdin!.write('q');
    await this.closed;
  }

  private read(chunk: string): void {
    const screens = (this.screen + chunk).split(CLEAR_SCREEN);
    this.screen = screens.at(-1)!;
    const seconds = (performance.now() - this.savedAtMs) / 1000;
    const first = this.frames.at(-1)?.screen ?? 0;
    for (const [i, text] of screens.entries())
      this.frames.push({ seconds, screen: first + i, text: stripVTControlCharacters(text) });
  }
}

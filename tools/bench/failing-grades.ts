/** Compares the processor time of grades that fail with that of the reference's grade. It needs Linux. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { SPIN_CPU_SECONDS } from '#harness/workers/pool/protocol';
import { assert } from '#kit/assert';
import { COURSE_PARTS } from '#kit/parts';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { evenSample } from '#tools/mutation-testing/explanations/choose-mutants';

import { sampleTree } from '../jest/process-times.js';

export interface FailingGrade {
  /** The id of the mutant. */
  readonly id: string;
  /** Without `GradedBug.freeSeconds`. */
  readonly failingSeconds: number;
  /** The same part, graded with the reference. */
  readonly passingSeconds: number;
}

/** A mutant, and the part that is graded: that of the test that kills it. */
export interface GradedMutant {
  readonly mutant: Mutant;
  readonly part: string;
}

/**
 * Chooses mutants of labs 1 to 4. Each lab gets a quarter, however many mutants it has.
 * @param sample chooses among the mutants of a lab. Default: at equal distances
 */
export function chooseMutants(
  count: number,
  sample: (mutants: readonly GradedMutant[], size: number) => readonly GradedMutant[] = evenSample,
): readonly GradedMutant[] {
  const all = findMutants().flatMap((mutant) => {
    const part = COURSE_PARTS.find(({ name }) => mutant.kill?.test.startsWith(`${name}/`));
    return part === undefined ? [] : { mutant, part: part.name };
  });
  const labs = ['lab1', 'lab2', 'lab3', 'lab4'];
  return labs.flatMap((lab, i) =>
    sample(
      all.filter(({ part }) => part.startsWith(lab)),
      Math.floor((count + i) / labs.length),
    ),
  );
}

interface GradedBug extends Pick<Mutant, 'id' | 'edits'> {
  readonly part: string;
  /** A test that the bug fails. It is graded first, to fill the caches. */
  readonly test: string;
  /** The time that finds an endless loop first. No explanation can save it, so it does not count. Default: 0. */
  readonly freeSeconds?: number;
}

const IN_SCAN = { path: 'reference/lab1/raw-api.ts', after: '    const entry = await iterator.next();' };
const IN_APPLY = {
  path: 'reference/lab2b/apply.ts',
  after: '  if (batch.length > 0) await engine.write(batch, { sync: false });',
};

function addLine({ path, after }: typeof IN_SCAN, line: string): Mutant['edits'] {
  return [{ path, lines: [` ${after}`, `+${line}`] }];
}

const LAB1 = { part: 'lab1', test: 'scan-bounds' };
const LAB2B = { part: 'lab2b', test: 'basic-requests' };

/** The bugs with which runs do not end. A sample of the zoo rarely has one. */
export const ENDLESS_BUGS: readonly GradedBug[] = [
  { id: 'lab1/hang', ...LAB1, edits: addLine(IN_SCAN, 'await new Promise(() => {});') },
  { id: 'lab2b/hang', ...LAB2B, edits: addLine(IN_APPLY, 'if (batch.length > 0) await new Promise(() => {});') },
  {
    id: 'lab1/loop-that-reads',
    ...LAB1,
    edits: addLine(IN_SCAN, "while (entry !== undefined) await reader.get('default', entry.key);"),
  },
  {
    id: 'lab2b/loop-without-pause',
    ...LAB2B,
    edits: addLine(IN_APPLY, 'while (batch.length > 0);'),
    freeSeconds: SPIN_CPU_SECONDS,
  },
];

/** One run of the benchmark. Its solutions and reports are in a temporary folder, which `cleanUp` removes. */
export class FailingGradesBench {
  private readonly folder = makeTemporaryFolder('typekv-bench-');
  private readonly ending = new AbortController();
  private running: Promise<unknown> | undefined;

  /** @param measured is called with each result as soon as it is known */
  async run(count: number, measured: (grade: FailingGrade) => void): Promise<readonly FailingGrade[]> {
    const passing = new Map<string, number>();
    const grades: FailingGrade[] = [];
    const chosen = chooseMutants(count).map(({ mutant, part }) => ({ ...mutant, part, test: mutant.kill!.test }));
    const bugs: readonly GradedBug[] = [...chosen, ...ENDLESS_BUGS];
    for (const { part, test, freeSeconds = 0, ...mutant } of bugs) {
      if (!passing.has(part)) {
        // A student has graded before, so the caches of the compilers and the results of earlier parts exist.
        await this.grade(mutant, [part, '--test', test]);
        passing.set(part, await this.grade({ id: part, edits: [] }, [part, '--fresh']));
      }
      // The mutant changes the part, so all its tests run again.
      const failingSeconds = (await this.grade(mutant, [part])) - freeSeconds;
      grades.push({ id: mutant.id, failingSeconds, passingSeconds: passing.get(part)! });
      measured(grades.at(-1)!);
    }
    return grades;
  }

  /** Stops the running grade, and removes the files. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await this.running;
    removeFolder(this.folder);
  }

  /**
   * Grades as a student does, with the type check. Returns the processor time of all processes, in seconds.
   * @param tests the words that select the tests
   */
  private async grade(mutant: Pick<Mutant, 'id' | 'edits'>, tests: readonly string[]): Promise<number> {
    const { signal } = this.ending;
    signal.throwIfAborted();
    const home = join(this.folder, 'project');
    removeFolder(home);
    const problem = injectMutant(mutant, home);
    assert(problem === undefined, `${mutant.id} does not apply: ${problem}`);
    const folders = ['--solution', join(home, 'reference'), '--report', join(home, 'reports')];
    const words = ['grade', ...tests, ...folders];
    const child = spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], { stdio: 'ignore', signal });
    // An abort is reported as an error, before the process closes.
    child.on('error', () => undefined);
    // A grade does not wait for the workers that it kills, so the system does not add their times to its own.
    const noted = new Map<number, number>();
    let seconds = 0;
    const sampling = setInterval(() => (seconds = sampleTree(child.pid!, noted)), SAMPLE_MS);
    const code = await (this.running = new Promise((resolve) => child.on('close', resolve)));
    clearInterval(sampling);
    signal.throwIfAborted();
    const expected = mutant.edits.length === 0 ? EXIT.pass : EXIT.pointsLost;
    assert(code === expected, `the grade of ${mutant.id} ended with ${String(code)} instead of ${expected}`);
    return seconds;
  }
}

const SAMPLE_MS = 25;

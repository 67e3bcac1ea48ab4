/** Prints the benchmarks of grades and saves. */
import { spawn } from 'node:child_process';
import { join, resolve } from 'node:path';

import { unlessInterrupted } from '#cli/interrupted';
import { PROJECT_ROOT } from '#grader/root';
import { median } from '#tools/bench/comparison';
import { type FailingGrade, FailingGradesBench } from '#tools/bench/failing-grades';
import { type SaveTime, SavesBench } from '#tools/bench/saves';

import { print } from './print';

export async function benchGrade(): Promise<void> {
  for (const whose of ['reference', 'labs']) {
    const { firstResult, total } = await timeGrade(['grade', 'lab1', '--solution', whose, '--fresh']);
    print(`grade lab1 --solution ${whose}: start to first result`, `${firstResult.toFixed(2)} s`);
    print(`grade lab1 --solution ${whose}: total`, `${total.toFixed(2)} s`);
  }
}

function timeGrade(words: readonly string[]): Promise<{ firstResult: number; total: number }> {
  const begun = process.hrtime.bigint();
  const seconds = (): number => Number(process.hrtime.bigint() - begun) / 1e9;
  const child = spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let firstResult: number | undefined;
  child.stdout.on('data', () => (firstResult ??= seconds()));
  return new Promise((done) =>
    child.on('close', () => done({ firstResult: firstResult ?? seconds(), total: seconds() })),
  );
}

/** A failing grade that needs more than this many times the processor time of a passing one is named. */
const SLOW_RATIO = 3;

export async function benchFailingGrades(count: number): Promise<void> {
  if (process.platform !== 'linux') return print('failing: processor time of a grade', 'measured only on Linux');
  const ratio = (grade: FailingGrade): number => grade.failingSeconds / grade.passingSeconds;
  const printGrade = (grade: FailingGrade): void =>
    print(
      `failing: ${grade.id}`,
      `${grade.failingSeconds.toFixed(1)} s / ${grade.passingSeconds.toFixed(1)} s = ${ratio(grade).toFixed(2)}`,
    );
  const failing = new FailingGradesBench();
  const grades = await unlessInterrupted(failing.run(count, printGrade), () => failing.cleanUp());
  print('failing: processor time beside a passing grade, median', `${median(grades.map(ratio)).toFixed(2)} times`);
  const slow = grades.filter((grade) => ratio(grade) > SLOW_RATIO);
  print(`failing: mutants above ${SLOW_RATIO} times`, `${slow.length} of ${grades.length}`);
  for (const grade of slow) printGrade(grade);
}

/** A mutant whose failure appears later than this after a save is named. */
const SLOW_SAVE_SECONDS = 3;

/** @param beside another checkout, which takes turns with this one */
export async function benchSaves(mutants: number, seed: number, beside: string | undefined): Promise<void> {
  if (process.platform !== 'linux') return print('saves: from a save to the failure', 'measured only on Linux');
  const printSeconds = (what: string, seconds: readonly number[]): void =>
    print(`saves: ${what}`, seconds.map((each) => `${each.toFixed(2)} s`).join(' beside '));
  const printTime = ({ id, seconds }: SaveTime): void => printSeconds(id, seconds);
  const saves = new SavesBench([PROJECT_ROOT, ...(beside === undefined ? [] : [resolve(beside)])]);
  const measured = saves.run(mutants, seed, printTime);
  const times = await unlessInterrupted(measured, () => saves.cleanUp());
  const medians = times[0]!.seconds.map((_, i) => median(times.map(({ seconds }) => seconds[i]!)));
  printSeconds('from a save to the failure, median', medians);
  const slow = times.filter(({ seconds }) => seconds[0]! > SLOW_SAVE_SECONDS);
  print(`saves: mutants above ${SLOW_SAVE_SECONDS} s`, `${slow.length} of ${times.length}`);
  slow.forEach(printTime);
}

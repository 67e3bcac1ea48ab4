/** Runs the steps of `class` with a queue that runs no code, and then the command `term`. */
import fs from 'node:fs';
import { join } from 'node:path';

import { Command } from 'commander';
import { parse } from 'csv-parse/sync';
import { parse as parseYaml, stringify } from 'yaml';

import { EDITION } from '#grader/catalogue/course';
import { type Selection, select } from '#grader/run/plan/plan';
import { decodeText } from '#kit/decode-text';
import { ClassFolder } from '#teach/class/class-folder';
import { gradeClass } from '#teach/class/grade-class';
import type { GradeJob, JobEnd, JobQueue } from '#teach/class/jobs/job';
import { readClass } from '#teach/class/read-class';
import { hasClassResults } from '#teach/class/read-results';
import type { ClassResults } from '#teach/class/results';
import { gradeSummary } from '#teach/class/summary';
import { type TermFlags, define, term } from '#teach/commands/term';
import { withMissingScores, withScores } from '#teach/course/class-scores';
import { confirmationLines, withConfirmations } from '#teach/course/confirmations';
import { optionsToGrade, partsToGrade, readAssignment } from '#teach/course/course-options';
import { writeGradebook } from '#teach/gradebook/class-gradebook';
import { readRoster } from '#teach/gradebook/roster';
import { standardFiles } from '#teach/hand-in/part-files';
import { type Files, SampleFolder, work } from '#teach/hand-in/testing/sample-hand-ins';
import { readSavedClass } from '#teach/stored/read-saved-class';

/** A solution of lab1 and lab2a. It fails the tests whose ids begin with `fails`. */
export function solution(home: string, fails = 'nothing'): Files {
  const paths = ['lab1', 'lab2a'].flatMap((part) =>
    standardFiles(part, EDITION).map((name) => `${home}/labs/${part}/${name}`),
  );
  return Object.fromEntries(paths.map((path) => [path, work(`fails ${fails}`)]));
}

/** The files of `solution` as untouched stubs. */
export function stubs(home: string): Files {
  const text = "export function f(): void { throw new NotImplemented('f'); } // fails lab\n";
  return Object.fromEntries(Object.keys(solution(home)).map((path) => [path, text]));
}

export interface Upload {
  /** The student, or the members of a team: `ada+bob`. */
  readonly by: string;
  readonly at?: string;
  readonly fails?: string;
}

export class SampleTerm extends SampleFolder {
  /** The number of grades that the queue has been asked for. */
  jobs = 0;
  /** What the last run of `class` has printed. */
  lastClass = { output: '', exitCode: 0 };

  /** `class` syncs many files per student, which is slow. `class-folder.test.ts` checks these syncs. */
  private readonly sync = jest.spyOn(fs, 'fsyncSync').mockReturnValue();

  override remove(): void {
    this.sync.mockRestore();
    super.remove();
  }

  /** Writes a download from Gradescope, and grades it. */
  gradeUploads(assignment: string, uploads: readonly Upload[]): Promise<ClassResults> {
    const metadata = uploads.map(({ by, at, fails }, i) => {
      this.write(solution(`${assignment}/submission_${i + 1}`, fails));
      const submitters = by.split('+').map((name) => ({ ':name': name, ':email': `${name}@example.edu` }));
      return [`submission_${i + 1}`, { ':submitters': submitters, ':created_at': at }];
    });
    this.write({ [`${assignment}/submission_metadata.yml`]: stringify(Object.fromEntries(metadata)) });
    return this.grade(assignment);
  }

  /** @param out the folder of the results in `grades/` */
  async grade(
    name: string,
    download = name,
    rosterFile?: string,
    { out = name, seedBase }: { out?: string; seedBase?: number } = {},
  ): Promise<ClassResults> {
    const assignment = readAssignment({ course: join(this.path, 'course.yml'), assignment: name });
    const selection = select(
      { parts: partsToGrade(assignment, { parts: [] }), ...optionsToGrade(assignment, { seedBase }) },
      EDITION,
    );
    const roster = rosterFile === undefined ? undefined : readRoster(join(this.path, rosterFile));
    const found = await readClass([join(this.path, download)], { selection, assignment, roster });
    const folder = new ClassFolder(join(this.path, 'grades', out));
    folder.writeGrade = () => {};
    const stored = hasClassResults(folder.path) ? readSavedClass(folder.path).results.submissions : [];
    const graded = await gradeClass(found, {
      selection,
      folder,
      typekv: 'a',
      queue: this.queue(selection),
      checkTypes: async () => new Map(),
      finished() {},
    });
    const scored = withScores(graded, found, assignment, EDITION);
    const results = withMissingScores(withConfirmations(scored, found), found, assignment, stored);
    folder.writeClass(results);
    const { lines, exitCode } = writeGradebook(gradeSummary(results, 'index.html'), found, results, folder.path);
    const output = [...lines, ...confirmationLines(results, assignment)].join(' ').replace(/\s+/g, ' ');
    this.lastClass = { output, exitCode };
    return results;
  }

  /** A queue that runs no code. The text of a solution says which tests fail. */
  queue(selection: Selection): JobQueue {
    const run = async ({ files }: GradeJob): Promise<JobEnd> => {
      this.jobs += 1;
      const fails = /fails (\S+)/.exec(atob(Object.values(files)[0]!))![1]!;
      const tests = selection.tests.map(({ test: { id } }) => ({
        id,
        verdict: id.startsWith(fails) ? 'crash' : 'pass',
        seedsRun: 1,
        events: 1,
        traceHash: null,
      }));
      const results = { parts: [{ tests }], wallSeconds: 0, cpuSeconds: 0 };
      return { kind: 'graded', results, reports: [] } as unknown as JobEnd;
    };
    return { run, close: async () => {} } as JobQueue;
  }

  /** @param line the arguments of the command, in which `..` is this folder */
  term(line = '../grades --course ../course.yml --out ../term') {
    const command = new Command();
    define(command);
    command.parse(
      line.split(' ').map((word) => word.replace('..', this.path)),
      { from: 'user' },
    );
    const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
    try {
      const exitCode = term(command.args, command.opts<TermFlags>());
      const output = write.mock.calls.map(([text]) => String(text).replace(/\s+/g, ' ')).join('');
      const rows = parse<Record<string, string>>(this.text('term/term.csv'), { bom: true, columns: true });
      /** Some columns of the table: `ada,20,,`. */
      const cells = (...names: string[]): string[] =>
        rows.map((row) => ['name', ...names].map((name) => row[name]).join());
      return { exitCode, output, cells };
    } finally {
      write.mockRestore();
    }
  }

  /** Pastes the settings that `class` or `term` has printed into the course file. */
  confirm(output: string): void {
    const course = parseYaml(this.text('course.yml')) as { assignments: Record<string, object> };
    const settings = output.matchAll(/assignment (\w+), and repeat the command: (confirm(?:-missing)?: \{.*?\})/g);
    for (const [, name, setting] of settings) Object.assign(course.assignments[name!]!, parseYaml(setting!));
    this.write({ 'course.yml': stringify(course) });
  }

  text(name: string): string {
    return decodeText(this.bytes(name));
  }
}

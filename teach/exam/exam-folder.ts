import { randomInt } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

import type { KeyPlace } from '#grader/exam/exam';
import { renderKey } from '#grader/exam/sheets/key';
import { type ExaminedCode, writeKeyRuns } from '#grader/exam/sheets/key-runs';
import { DUPLEX_NOTE, paperDocument } from '#grader/exam/sheets/paper';
import { type SheetContent, renderSheet } from '#grader/exam/sheets/sheet';
import { asJson } from '#grader/output/write-results';
import { UsageError } from '#grader/usage-error';
import { isRecord } from '#harness/workers/pool/protocol';
import { decodeText } from '#kit/decode-text';
import { makeFolder } from '#kit/engines/make-folder';
import { removeFolder, replaceFile } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { withSlashes } from '#server/system/paths';

import type { Examinee } from './examinees';

/** The sheet and the key of one person, as data. */
export interface PreparedSheet {
  /** A hash of the code and the options from which they were made. */
  readonly inputs: string;
  readonly content: SheetContent;
  /** See `renderKey`. */
  readonly commands: readonly string[];
  /** Whether the code ran in the sandbox. Missing if no code ran. */
  readonly sandboxed?: boolean | undefined;
}

/** What became of one person in a run. */
export interface SheetOutcome {
  readonly examinee: Examinee;
  /** Missing if the machine failed, or if `--student` has left the person out in all runs. */
  readonly sheet?: PreparedSheet | undefined;
  /** What the instructor must do, or why the machine failed. */
  readonly problem?: string | undefined;
}

const SETTINGS_FILE = 'exam.json';
/** The folder in which each finished sheet is recorded, so that an interrupted run can resume. */
const RECORDS = '.prepared';
/** A student must not find the seed by trying many. This is the largest range of `randomInt`. */
const SEEDS = 2 ** 48 - 1;

/** The output folder of `npx typekv exam`. It holds one exam, because its sheets may have been printed. */
export class ExamFolder {
  readonly seed: number;
  /** The folders of earlier attempts, relative to this one. */
  private readonly earlier: readonly string[];

  /**
   * @param seed default: that of the exam in the folder, or else a random one
   * @param earlier the folders of earlier attempts. Default: those of the exam in the folder
   * @throws UsageError if the folder contains other files or another exam, or if one of `earlier` has no exam
   */
  constructor(
    readonly path: string,
    parts: readonly string[],
    seed: number | undefined,
    earlier: readonly string[],
  ) {
    const refuse = (why: string): never => {
      throw new UsageError(`--out ${path}: this folder has ${why}. Name a new folder.`);
    };
    makeFolder(path);
    const stored = this.read(SETTINGS_FILE);
    if (!Number.isSafeInteger(stored?.['seed']) && listNames(path).length > 0) refuse('other files');
    this.seed = (stored?.['seed'] as number | undefined) ?? seed ?? randomInt(SEEDS);
    if (seed !== undefined && seed !== this.seed) refuse(`an exam with the seed ${this.seed}`);
    if (stored !== undefined && String(stored['parts']) !== String(parts))
      refuse(`an exam with --parts ${String(stored['parts'])}`);
    const named = earlier.map((folder) => withSlashes(relative(path, folder))).sort();
    this.earlier = stored === undefined ? named : ((stored['earlier'] as string[] | undefined) ?? []);
    if (named.length > 0 && String(named) !== String(this.earlier)) refuse('an exam with other earlier attempts');
    const missing = this.earlier.find((folder) => this.read(`${folder}/${SETTINGS_FILE}`) === undefined);
    if (missing !== undefined)
      throw new UsageError(
        `--earlier ${resolve(path, missing)}: this folder has no exam. Name the --out of an earlier one.`,
      );
    this.write(SETTINGS_FILE, asJson({ schema: 1, seed: this.seed, parts, earlier: this.earlier }));
  }

  /** The lines that a person was asked about in the earlier attempts. */
  askedEarlier({ key }: Examinee): KeyPlace[] {
    return this.earlier.flatMap((folder) => {
      const { content } = (this.read(`${folder}/${RECORDS}/${key}.json`) ?? {}) as Partial<PreparedSheet>;
      return content?.kind === 'questions' ? content.questions.map((question) => question.key.place) : [];
    });
  }

  /** The sheet that an earlier run has recorded. */
  saved({ key }: Examinee): PreparedSheet | undefined {
    return this.read(`${RECORDS}/${key}.json`) as PreparedSheet | undefined;
  }

  /** Records a sheet, after the files that its key needs. */
  save(examinee: Examinee, made: Omit<PreparedSheet, 'commands'>, code: ExaminedCode): PreparedSheet {
    this.remove(examinee);
    const { content } = made;
    const runs = join(this.path, 'runs', examinee.key);
    const sheet = { ...made, commands: content.kind === 'none' ? [] : writeKeyRuns(runs, content, code) };
    this.write(`${RECORDS}/${examinee.key}.json`, asJson(sheet));
    return sheet;
  }

  /** Removes the record first, so that it never describes missing files. */
  remove({ key }: Examinee): void {
    for (const name of [`${RECORDS}/${key}.json`, `sheets/${key}.html`, `keys/${key}.html`, `runs/${key}`])
      removeFolder(join(this.path, name));
  }

  /** Writes the pages of each person, and those of all in one file for printing. */
  writePages(outcomes: readonly SheetOutcome[]): void {
    const pages = outcomes.flatMap(({ examinee, sheet }) => {
      if (sheet === undefined) return [];
      const { content, commands } = sheet;
      return [{ examinee, sheet: renderSheet(examinee, content), key: renderKey(examinee, content, commands) }];
    });
    for (const { examinee, sheet, key } of pages) {
      this.write(`sheets/${examinee.key}.html`, paperDocument(`Exam: ${examinee.name}`, [sheet]));
      this.write(`keys/${examinee.key}.html`, paperDocument(`Key: ${examinee.name}`, [key]));
    }
    const [sheets, keys] = [pages.map(({ sheet }) => sheet), pages.map(({ key }) => key)];
    this.write('sheets.html', paperDocument('Exam: all sheets', sheets));
    this.write('keys.html', paperDocument('Exam: all keys', keys, DUPLEX_NOTE));
  }

  /** Writes a file atomically, so that an interrupted run leaves no partial file. */
  write(name: string, text: string): void {
    const file = join(this.path, name);
    makeFolder(dirname(file));
    writeFileSync(`${file}.new`, text);
    replaceFile(`${file}.new`, file);
  }

  private read(name: string): Readonly<Record<string, unknown>> | undefined {
    const file = resolve(this.path, name);
    try {
      const content = JSON.parse(decodeText(readFileSync(file))) as unknown;
      return isRecord(content) ? content : undefined;
    } catch {
      return undefined;
    }
  }
}

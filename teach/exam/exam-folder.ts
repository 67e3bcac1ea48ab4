import { randomInt } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

import type { KeyPlace } from '#grader/exam/exam';
import { renderKey } from '#grader/exam/sheets/key';
import { type ExaminedCode, writeKeyRuns } from '#grader/exam/sheets/key-runs';
import { type Addressee, DUPLEX_NOTE, pagesIn, paperDocument } from '#grader/exam/sheets/paper';
import { SHEET_POINTS, type SheetContent, renderSheet } from '#grader/exam/sheets/sheet';
import { asJson } from '#grader/output/write-results';
import { UsageError } from '#grader/usage-error';
import { isRecord } from '#harness/workers/pool/protocol';
import { decodeText } from '#kit/decode-text';
import { makeFolder } from '#kit/engines/make-folder';
import { removeFolder, replaceFile } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { withSlashes } from '#server/system/paths';

import type { Examinee } from './examinees';
import { releasedPoints } from './scales';

/** The sheet and the key of one person, as data. */
export interface PreparedSheet {
  /** A hash of the code and the options from which they were made. */
  readonly inputs: string;
  /** The same hash without the passing parts, and the version that made the sheet. Versions up to 0.5.0 lack them. */
  readonly origin?: { readonly code: string; readonly version: string };
  /** Whom its pages name, and their highest score. Missing before they are written, and in versions up to 0.5.0. */
  readonly pages?: Addressee & { readonly points: number };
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

  /**
   * Writes the pages of each person, and those of all in one file for printing. Pages that exist stay as they are, even
   * if this version would word or score them differently, because they may have been printed.
   *
   * @returns the highest score of each sheet with questions
   */
  writePages(outcomes: readonly SheetOutcome[]): ReadonlyMap<Examinee, number> {
    const all = outcomes.flatMap(({ examinee, sheet }) =>
      sheet === undefined ? [] : [{ examinee, kind: sheet.content.kind, points: this.writeOwnPages(examinee, sheet) }],
    );
    const pagesOf = (folder: string): string[] =>
      all.map(({ examinee }) => pagesIn(this.text(`${folder}/${examinee.key}.html`)!));
    this.writeJoined('sheets.html', 'Exam: all sheets', pagesOf('sheets'));
    this.writeJoined('keys.html', 'Exam: all keys', pagesOf('keys'), DUPLEX_NOTE);
    return new Map(all.filter(({ kind }) => kind === 'questions').map(({ examinee, points }) => [examinee, points]));
  }

  /** @returns the highest score on the pages */
  private writeOwnPages(examinee: Examinee, sheet: PreparedSheet): number {
    const { key, name, team } = examinee;
    const { content, commands, pages } = sheet;
    const [storedSheet, storedKey] = [this.text(`sheets/${key}.html`), this.text(`keys/${key}.html`)];
    const isRenamed = pages !== undefined && (pages.name !== name || pages.team !== team);
    if (storedSheet !== undefined && storedKey !== undefined && !isRenamed)
      return pages?.points ?? releasedPoints(storedKey);
    this.write(`sheets/${key}.html`, paperDocument(`Exam: ${name}`, [renderSheet(examinee, content)]));
    this.write(`keys/${key}.html`, paperDocument(`Key: ${name}`, [renderKey(examinee, content, commands)]));
    this.write(`${RECORDS}/${key}.json`, asJson({ ...sheet, pages: { name, team, points: SHEET_POINTS } }));
    return SHEET_POINTS;
  }

  private writeJoined(name: string, title: string, pages: readonly string[], note?: string): void {
    const stored = this.text(name);
    if (stored === undefined || pagesIn(stored) !== pages.join('\n'))
      this.write(name, paperDocument(title, pages, note));
  }

  /** Writes a file atomically, so that an interrupted run leaves no partial file. */
  write(name: string, text: string): void {
    const file = join(this.path, name);
    makeFolder(dirname(file));
    writeFileSync(`${file}.new`, text);
    replaceFile(`${file}.new`, file);
  }

  private text(name: string): string | undefined {
    const file = join(this.path, name);
    return existsSync(file) ? decodeText(readFileSync(file)) : undefined;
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

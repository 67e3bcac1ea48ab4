/**
 * The file `history.json` in a store's folder: the store's own runs, and the latest mark of each store that it has met.
 *
 * A **run** lasts from a start to the end of the process, and has a random id. A **mark** is a point in a run. A store
 * saves each mark before it gives it to another store. So its latest folder has every mark that anybody knows, and an
 * older copy lacks the later ones. The copy cannot catch up, because each of its starts begins a run with another id.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { TypeKVError } from '#kit/errors';
import { replaceFile, syncFolderInBackground } from '#server/system/files';

const NAME = 'history.json';

/** Older runs are forgotten. A store that has been away for so many starts of another one must take its word. */
export const RUNS_MAX = 1_000;

export interface Mark {
  readonly run: string;
  /** It grows with each mark of a store, through all its runs. */
  readonly count: number;
}

interface MetMark extends Mark {
  /** In which of its own runs the store has got the mark: the count with which that run has begun. */
  readonly during: number;
}

/** A store that has lacked a mark. */
export interface KnownCopy {
  readonly storeId: number;
  /** Whether it may have taken part in the cluster before that was noticed. */
  readonly mayHaveRun: boolean;
}

interface Content {
  /** The last mark of each run, oldest first. */
  runs: Mark[];
  /** The count of the last mark of the runs that are forgotten. */
  forgotten: number;
  /** The latest mark of each other store, by its id. */
  readonly met: Record<number, MetMark>;
  /** The stores that have lacked their mark in `met`, and have not shown it since. */
  olderCopies: KnownCopy[];
}

export function isMark(found: unknown): found is Mark {
  const { run, count } = (found ?? {}) as Partial<Mark>;
  return typeof run === 'string' && /^[0-9a-f]{16}$/.test(run) && Number.isSafeInteger(count);
}

/**
 * The history of a store that runs. Each change is durable when its promise resolves, or rejects with a `DiskError`.
 */
export class HistoryFile {
  readonly run: string = randomBytes(8).toString('hex');
  private content: Content = emptyContent();
  private countAtStart = 0;
  /** The last write that was begun or queued. */
  private lastWrite: Promise<void> = Promise.resolve();
  private isWriteQueued = false;

  constructor(private readonly folder: string) {}

  /** Call it first, once the store has locked the folder. @throws TypeKVError `DiskError` */
  load(): void {
    this.content = readContent(join(this.folder, NAME));
    this.countAtStart = this.content.runs.at(-1)?.count ?? 0;
  }

  get olderCopies(): readonly KnownCopy[] {
    return this.content.olderCopies;
  }

  /** Whether this folder has lived through a mark of its store. If not, it is an older copy. */
  has({ run, count }: Mark): boolean {
    const { runs, forgotten } = this.content;
    return count <= forgotten || runs.some((last) => last.run === run && last.count >= count);
  }

  async newMark(): Promise<Mark> {
    const { content, run } = this;
    const mark = { run, count: (content.runs.at(-1)?.count ?? 0) + 1 };
    content.runs = [...content.runs.filter((last) => last.run !== run), mark];
    if (content.runs.length > RUNS_MAX) content.forgotten = content.runs.shift()!.count;
    await this.save();
    return mark;
  }

  /** The latest mark of another store. `undefined` if the two have never met. */
  markOf(storeId: number): Mark | undefined {
    const mark = this.content.met[storeId];
    return mark && { run: mark.run, count: mark.count };
  }

  /** Whether the store has met another one in a run that began after its last meeting with this one. */
  hasRunWithout(storeId: number): boolean {
    const { met } = this.content;
    return Object.values(met).some(({ during }) => during > (met[storeId]?.during ?? -1));
  }

  /** Records a mark of a store that is known to have the recorded one. A late message may bring an earlier mark. */
  met(storeId: number, mark: Mark): Promise<void> {
    const { content } = this;
    if (mark.count > (this.markOf(storeId)?.count ?? 0)) {
      content.met[storeId] = { run: mark.run, count: mark.count, during: this.countAtStart };
      content.olderCopies = content.olderCopies.filter((copy) => copy.storeId !== storeId);
    }
    return this.save();
  }

  metOlderCopy(copy: KnownCopy): Promise<void> {
    const { content } = this;
    content.olderCopies = [...content.olderCopies.filter(({ storeId }) => storeId !== copy.storeId), copy];
    return this.save();
  }

  /** Resolves when all changes so far are durable. */
  saved(): Promise<void> {
    return this.lastWrite;
  }

  /** The changes that are made during a write share the next one. */
  private save(): Promise<void> {
    if (!this.isWriteQueued) this.lastWrite = this.lastWrite.then(() => this.write());
    this.isWriteQueued = true;
    return this.lastWrite;
  }

  /** Like `writeDurably`, but a slow disk does not delay the store's heartbeats. */
  private async write(): Promise<void> {
    this.isWriteQueued = false;
    const file = join(this.folder, NAME);
    try {
      await writeFile(`${file}.new`, `${JSON.stringify(this.content)}\n`, { flush: true });
      replaceFile(`${file}.new`, file);
      await syncFolderInBackground(this.folder);
    } catch (error) {
      throw new TypeKVError('DiskError', `${this.folder} cannot be written to: ${(error as Error).message}`);
    }
  }
}

function emptyContent(): Content {
  return { runs: [], forgotten: 0, met: {}, olderCopies: [] };
}

/** A new folder has no file, and neither has one of version 0.12.0 or earlier. */
function readContent(file: string): Content {
  try {
    const content = JSON.parse(readFileSync(file, 'utf8')) as Content;
    const { runs, forgotten, met, olderCopies } = content;
    const numbers = [forgotten, ...olderCopies.map(({ storeId }) => storeId)];
    if (![...runs, ...Object.values(met)].every(isMark) || !numbers.every(Number.isSafeInteger))
      throw new Error('it is not the history of a store');
    return content;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return emptyContent();
    throw new TypeKVError('DiskError', `${file} cannot be read: ${(error as Error).message}`);
  }
}

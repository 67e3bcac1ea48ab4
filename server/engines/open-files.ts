import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** A process may have as few as 256 descriptors, and needs most of them for its connections. */
const OPEN_FILES_MAX = 64;

interface OpenFile {
  readonly descriptor: number;
  /** The calls in flight. The descriptor must stay open for them: the system would give its number to another file. */
  readonly calls: Set<Promise<unknown>>;
}

/** The descriptors of the files of one directory. Beyond a limit, it closes the least recently used ones. */
export class OpenFiles {
  /** In the order of their last use. */
  private readonly open = new Map<string, OpenFile>();
  /** The names that are about to change. Each promise resolves after the change. */
  private readonly changing = new Map<string, Promise<void>>();

  constructor(private readonly directory: string) {}

  /** Calls `act` with a descriptor for reading and writing. @throws Error of the file system */
  async use<Result>(name: string, act: (descriptor: number) => Result | Promise<Result>): Promise<Result> {
    while (this.changing.has(name)) await this.changing.get(name);
    const { descriptor, calls } = this.opened(name);
    const call = act(descriptor);
    if (!(call instanceof Promise)) return call;
    calls.add(call);
    try {
      return await call;
    } finally {
      calls.delete(call);
    }
  }

  /**
   * Waits for the calls in flight on some files, closes the files, and calls `change`. A descriptor would follow its
   * file to the new name, and Windows does not replace a file that is open.
   */
  async whileClosed(names: readonly string[], change: () => void): Promise<void> {
    const earlier = (): Promise<void>[] => names.flatMap((name) => this.changing.get(name) ?? []);
    while (earlier().length > 0) await Promise.all(earlier());
    let done!: () => void;
    const changed = new Promise<void>((resolve) => (done = resolve));
    for (const name of names) this.changing.set(name, changed);
    try {
      await Promise.allSettled(names.flatMap((name) => [...(this.open.get(name)?.calls ?? [])]));
      for (const name of names) this.close(name);
      change();
    } finally {
      for (const name of names) this.changing.delete(name);
      done();
    }
  }

  closeAll(): Promise<void> {
    return this.whileClosed([...this.open.keys()], () => undefined);
  }

  private opened(name: string): OpenFile {
    const file = this.open.get(name) ?? { descriptor: openSync(join(this.directory, name), 'r+'), calls: new Set() };
    this.open.delete(name);
    for (const [oldest, { calls }] of this.open) {
      if (this.open.size < OPEN_FILES_MAX) break;
      if (calls.size === 0) this.close(oldest);
    }
    this.open.set(name, file);
    return file;
  }

  private close(name: string): void {
    const file = this.open.get(name);
    this.open.delete(name);
    if (file !== undefined) closeSync(file.descriptor);
  }
}

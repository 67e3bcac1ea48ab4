/** What a replica keeps on disk: its views, a checkpoint, and the entries after it. Memory is ahead of the disk. */
import type { Disk } from './disk';
import type { Checkpoint, History, Request } from './messages';

export class Log {
  /** The replica has promised to accept nothing from earlier views. All begin with a change to view 1. */
  view = 1;
  /** The last view in which the replica was normal. Its log is a prefix of the log of that view's primary. */
  normalView = 0;
  checkpoint: Checkpoint = { op: 0, values: [], clients: [] };
  private entries: Request[] = [];

  constructor(readonly disk: Disk) {}

  async load(): Promise<void> {
    this.view = (await this.disk.read<number>('view')) ?? this.view;
    this.normalView = (await this.disk.read<number>('normal-view')) ?? this.normalView;
    this.checkpoint = (await this.disk.read<Checkpoint>('checkpoint')) ?? this.checkpoint;
    for (;;) {
      const entry = await this.disk.read<Request>(`entry/${this.op + 1}`);
      if (entry === undefined) return;
      this.entries.push(entry);
    }
  }

  /** The number of the last operation. */
  get op(): number {
    return this.checkpoint.op + this.entries.length;
  }

  get isNormal(): boolean {
    return this.normalView === this.view;
  }

  /** The entries after `op`, which must not be before the checkpoint. */
  after(op: number): Request[] {
    return this.entries.slice(op - this.checkpoint.op);
  }

  history(): History {
    return { checkpoint: this.checkpoint, entries: [...this.entries] };
  }

  enterView(view: number): void {
    this.view = view;
    this.disk.put('view', view);
  }

  append(entries: readonly Request[]): void {
    for (const entry of entries) {
      this.entries.push(entry);
      this.disk.put(`entry/${this.op}`, entry);
    }
  }

  /** Replaces the entries that `checkpoint` covers by it. */
  compact(checkpoint: Checkpoint): void {
    this.deleteEntries(this.checkpoint.op + 1, checkpoint.op);
    this.entries = this.after(checkpoint.op);
    this.checkpoint = checkpoint;
    this.disk.put('checkpoint', checkpoint);
  }

  /** Replaces the whole log by that of the current view, and becomes normal, in one atomic write. */
  replace({ checkpoint, entries }: History): void {
    this.deleteEntries(this.checkpoint.op + 1, this.op);
    this.entries = [];
    this.checkpoint = checkpoint;
    this.disk.put('checkpoint', checkpoint);
    this.append(entries);
    this.normalView = this.view;
    this.disk.put('normal-view', this.view);
  }

  private deleteEntries(first: number, last: number): void {
    for (let op = first; op <= last; op++) this.disk.delete(`entry/${op}`);
  }
}

/** The calls of `Files` in a run, and what each power failure has left of the files. */
import { isSimulation } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import { describeFileCall } from '#harness/trace/print-file-call';
import { type EventData, type NoteData, SectorFate } from '#harness/trace/vocabulary';
import { quantity } from '#kit/quantity';

export type FileCall = Partial<EventData['file']>;
export type CrashedFile = NoteData['crashed file'];
export type CrashedName = NoteData['crashed name'];

export interface PowerFailure {
  readonly actor: string;
  /** The index of the `crash` event. */
  readonly index: number;
  readonly at: number;
  readonly files: CrashedFile[];
  /** The changes of the directory that were not synced. */
  readonly names: CrashedName[];
  /** The calls that had begun, but not completed. */
  readonly inFlight: readonly FileCall[];
}

/** The fates of sectors in the order of a legend. `symbol` stands for a sector in text, `name` is its CSS class. */
export const FATES = [
  { letter: SectorFate.synced, symbol: '=', name: 'synced', meaning: 'synced' },
  { letter: SectorFate.kept, symbol: '+', name: 'kept', meaning: 'not synced, but survived' },
  { letter: SectorFate.old, symbol: '-', name: 'old', meaning: 'has an earlier content' },
  { letter: SectorFate.garbage, symbol: '?', name: 'garbage', meaning: 'has garbage' },
  { letter: SectorFate.cutOff, symbol: 'x', name: 'cut-off', meaning: 'cut off' },
] as const;

export type Fate = (typeof FATES)[number];

/** Maps the index of each `file` and `file done` event to its call. */
export function fileCallsOf(events: readonly ReportEvent[]): ReadonlyMap<number, FileCall> {
  const begun = new Map<string, FileCall>();
  const calls = new Map<number, FileCall>();
  events.forEach((event, index) => {
    if (event.kind !== 'file' && event.kind !== 'file done') return;
    const key = `${event.actor} ${event.data.number}`;
    if (event.kind === 'file') begun.set(key, event.data);
    if (begun.has(key)) calls.set(index, begun.get(key)!);
  });
  return calls;
}

export function syncsFiles({ call }: FileCall): boolean {
  return call === 'sync' || call === 'syncDirectory';
}

export function changesFiles({ call }: FileCall): boolean {
  return call !== 'read' && call !== 'list';
}

/** The power failures of actors that had files, in the order of the run. */
export function powerFailuresOf(events: readonly ReportEvent[]): PowerFailure[] {
  const failures: PowerFailure[] = [];
  const open = new Map<string, Map<unknown, FileCall>>();
  events.forEach((event, index) => {
    const { at, actor, kind, data } = event;
    if (kind === 'file') open.set(actor, (open.get(actor) ?? new Map()).set(data.number, data));
    else if (kind === 'file done') open.get(actor)?.delete(data.number);
    else if (kind === 'omitted') open.clear();
    else if (kind === 'crashed file') failures.at(-1)?.files.push(data);
    else if (kind === 'crashed name') failures.at(-1)?.names.push(data);
    else if (kind === 'crash' && !isSimulation(actor)) {
      const inFlight = [...(open.get(actor)?.values() ?? [])].filter(changesFiles);
      open.delete(actor);
      failures.push({ actor, index, at, files: [], names: [], inFlight });
    }
  });
  return failures.filter(({ files, names }) => files.length + names.length > 0);
}

/** Whether a file was completely synced, and has kept its name. */
export function isUntouched({ before, after, synced, written, survived, sectors }: CrashedFile): boolean {
  return before === after && synced === written && written === survived && !/[^s]/.test(sectors);
}

/** The sectors of a file, as runs of neighbours with the same fate. `first` counts from 0. */
export function sectorRuns({ sectors }: CrashedFile): { fate: Fate; first: number; count: number }[] {
  return [...sectors.matchAll(/(.)\1*/g)].map(({ 0: run, 1: letter, index }) => ({
    fate: FATES.find((fate) => fate.letter === letter)!,
    first: index,
    count: run.length,
  }));
}

/** `rename "a" to "b": undone`. */
export function describeCrashedName({ survived, ...call }: CrashedName): string {
  return `${describeFileCall(call)}: ${survived ? 'took effect' : 'undone'}`;
}

/** The name by which the engine knew a file. */
export function nameOfFile({ before, after }: CrashedFile): string {
  return JSON.stringify(before ?? after ?? '');
}

/** What has become of the name of a file; empty if nothing has changed. */
export function fateOfName({ before, after }: CrashedFile): string {
  if (before === after) return '';
  if (after === undefined) return 'is gone';
  return before === undefined ? 'was removed or replaced, and is back' : `is named ${JSON.stringify(after)} again`;
}

/** `"log-3": 512 bytes synced, 1800 written, 1536 survived; sectors: 1 has garbage, 1 cut off`. */
export function describeCrashedFile(file: CrashedFile): string {
  const name = `${nameOfFile(file)} ${fateOfName(file)}`.trimEnd();
  const sizes = `${name}: ${quantity(file.synced, 'byte')} synced, ${file.written} written`;
  if (file.after === undefined) return sizes;
  const count = (letter: string): number => file.sectors.split(letter).length - 1;
  const [old, garbage] = [count(SectorFate.old), count(SectorFate.garbage)];
  return [
    `${sizes}, ${file.survived} survived`,
    ...(old > 0 ? [`${quantity(old, 'sector')} with an earlier content`] : []),
    ...(garbage > 0 ? [`${quantity(garbage, 'sector')} with garbage`] : []),
  ].join(', ');
}

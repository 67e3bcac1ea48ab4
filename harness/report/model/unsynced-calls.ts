import { type FileCall, changesFiles } from '#harness/report/model/files';
import type { ReportEvent } from '#harness/report/report-data';

interface Change {
  readonly call: FileCall;
  /** The current name of the file that a write or a truncation has changed; `undefined` for a change of a name. */
  file: string | undefined;
}

/**
 * The calls of `Files` that a power failure after these events could undo, in the order of their completion.
 * @param events all events of one actor so far
 */
export function unsyncedCalls(events: readonly ReportEvent[]): { unsynced: FileCall[]; inFlight: FileCall[] } {
  let changes: Change[] = [];
  /** Each call in flight, with the changes that it makes durable. A sync covers only what had completed before it. */
  const open = new Map<unknown, { call: FileCall; covered: ReadonlySet<Change> }>();
  for (const { kind, data } of events) {
    if (kind === 'file' && changesFiles(data)) {
      open.set(data.number, { call: data, covered: new Set(changes.filter((change) => covers(data, change))) });
    } else if (kind === 'file done') {
      const ended = open.get(data.number);
      open.delete(data.number);
      // A write that fails may have written a part of its bytes.
      if (ended === undefined || (data.error !== undefined && ended.call.call !== 'write')) continue;
      changes = changes.filter((change) => !ended.covered.has(change));
      add(changes, ended.call);
    } else if (kind === 'crash') {
      open.clear();
      if (data.keepsPower !== true) changes = [];
    }
  }
  return { unsynced: changes.map(({ call }) => call), inFlight: [...open.values()].map(({ call }) => call) };
}

/** Stands for the name of a file that was removed or replaced. No file has this name. */
const REMOVED = '';

function covers({ call, name }: FileCall, { file }: Change): boolean {
  // The content of a removed file matters only as long as its removal can be undone.
  return call === 'syncDirectory' ? file === undefined || file === REMOVED : call === 'sync' && file === name;
}

function add(changes: Change[], call: FileCall): void {
  const { call: kind, name, to } = call;
  if (kind === 'sync' || kind === 'syncDirectory') return;
  if (kind === 'rename' || kind === 'remove') {
    for (const change of changes) {
      if (change.file === name) change.file = to ?? REMOVED;
      else if (to !== undefined && change.file === to) change.file = REMOVED;
    }
  }
  changes.push({ call, file: kind === 'write' || kind === 'truncate' ? name : undefined });
}

import type { DiskRecord, StepEvent, StoreState } from '#cli/debug/messages';
import { element } from '#browser/report/element';
import type { FileCall } from '#harness/report/model/files';
import { describeFileCall } from '#harness/trace/print-file-call';
import { unsyncedCalls } from '#harness/report/model/unsynced-calls';
import { quantity } from '#kit/quantity';

const STATES: Readonly<Record<DiskRecord['state'], string>> = {
  durable: '',
  unsynced: 'a crash may lose it',
  deleted: 'deleted; a crash may bring it back',
  'in flight': 'is being written',
};

/** The panel with the records on each disk. Records that a crash could change come first. */
export function diskPanel(stores: readonly StoreState[], before: readonly StoreState[]): readonly HTMLElement[] {
  const own = stores.filter(({ disk }) => disk.length > 0);
  if (own.length === 0) return [element('p', {}, 'The disks are empty.')];
  return own.flatMap(({ actor, disk, onlyInMemory }) => {
    const old = new Map(before.find((store) => store.actor === actor)?.disk.map((record) => [record.id, record]));
    const inDoubt = disk.filter(({ state }) => state !== 'durable');
    const durable = disk.filter(({ state }) => state === 'durable');
    const list = (records: readonly DiskRecord[]): HTMLElement =>
      element('ul', { class: 'records' }, ...records.map((record) => item(record, old)));
    return [
      element('h2', {}, actor),
      ...onlyInMemory.map((text) =>
        element('p', { class: 'happened bad' }, `${text[0]!.toUpperCase()}${text.slice(1)}.`),
      ),
      ...(inDoubt.length === 0 ? [] : [list(inDoubt)]),
      ...(inDoubt.length + onlyInMemory.length === 0
        ? [element('p', { class: 'muted' }, 'A crash would lose nothing on this disk.')]
        : []),
      element(
        'details',
        { open: '' },
        element('summary', {}, quantity(durable.length, 'durable record')),
        list(durable),
      ),
    ];
  });
}

/**
 * The panel with the calls of files that a power failure could undo; `undefined` if no store has used files.
 * @param trace the events up to the current step
 */
export function filePanel(trace: readonly StepEvent[]): readonly HTMLElement[] | undefined {
  const actors = new Set(trace.filter(({ kind }) => kind === 'file').map(({ actor }) => actor));
  if (actors.size === 0) return undefined;
  const line = (call: FileCall, tag: string): HTMLElement =>
    element('li', {}, describeFileCall(call), ' ', element('span', { class: 'tag' }, tag));
  return [...actors].flatMap((actor) => {
    const { unsynced, inFlight } = unsyncedCalls(trace.filter((event) => event.actor === actor));
    const lines = [
      ...unsynced.map((call) => line(call, 'not synced')),
      ...inFlight.map((call) => line(call, 'in flight')),
    ];
    return [
      element('h2', {}, `Files of ${actor}`),
      lines.length === 0
        ? element('p', { class: 'muted' }, 'A power failure would lose nothing.')
        : element('ul', { class: 'records' }, ...lines),
    ];
  });
}

function item(record: DiskRecord, old: ReadonlyMap<string, DiskRecord>): HTMLElement {
  const was = old.get(record.id);
  const isChanged = old.size > 0 && (was?.text !== record.text || was.state !== record.state);
  const tag = STATES[record.state] === '' ? undefined : element('span', { class: 'tag' }, STATES[record.state]);
  return element('li', {}, element('span', isChanged ? { class: 'changed' } : {}, record.text), ' ', tag);
}

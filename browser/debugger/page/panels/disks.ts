import type { DiskRecord, StoreState } from '#cli/debug/messages';
import { element } from '#browser/report/element';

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
        ? [element('p', { class: 'muted' }, 'A crash would lose nothing.')]
        : []),
      element('details', { open: '' }, element('summary', {}, `${durable.length} durable records`), list(durable)),
    ];
  });
}

function item(record: DiskRecord, old: ReadonlyMap<string, DiskRecord>): HTMLElement {
  const was = old.get(record.id);
  const isChanged = old.size > 0 && (was?.text !== record.text || was.state !== record.state);
  const tag = STATES[record.state] === '' ? undefined : element('span', { class: 'tag' }, STATES[record.state]);
  return element('li', {}, element('span', isChanged ? { class: 'changed' } : {}, record.text), ' ', tag);
}

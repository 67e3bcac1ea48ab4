/**
 * Goal: no order of edits and messages between tabs loses a line.
 * Method: give each tab a delayed copy of one storage, and try all short sequences of edits and deliveries.
 */
import { SavedFiles } from './saved-files';
import { VersionStorage } from './version-storage';

const PATH = 'lab1/raw-api.ts';

type Items = Record<string, string>;
type Write = (items: Items) => void;

/**
 * A fake of the browser's storage, which exposes its items as properties.
 * @param send called with each write, to forward it to the other tabs' copies
 */
function storageOf(items: Items, send: (write: Write) => void = () => undefined): Storage {
  const apply = (write: Write): void => {
    write(items);
    send(write);
  };
  return Object.setPrototypeOf(items, {
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => apply((copy) => void (copy[key] = value)),
    removeItem: (key: string) => apply((copy) => void delete copy[key]),
  }) as Storage;
}

const open = (tab: string, storage: Storage): SavedFiles =>
  new SavedFiles({ [PATH]: 'stub' }, new VersionStorage(storage, tab));

test('after any five edits and deliveries in two tabs, a third tab has each line', () => {
  for (let order = 0; order < 4 ** 5; order++) {
    const disk: Items = { [`typekv-playground/${PATH}`]: 'earlier' };
    const copies = [{ ...disk }, { ...disk }];
    const inFlight: Write[][] = [[], []];
    const tabs = copies.map((copy, i) =>
      open(
        `tab ${i}`,
        storageOf(copy, (write) => {
          write(disk);
          inFlight[1 - i]!.push(write);
        }),
      ),
    );
    const lines = ['earlier'];
    for (let step = 0; step < 5; step++) {
      const [i, edits] = [(order >> (2 * step)) & 1, ((order >> (2 * step)) & 2) === 0];
      if (edits) {
        lines.push(`line ${step}`);
        tabs[i]!.write(PATH, `${tabs[i]!.read(PATH)}\nline ${step}`);
      } else {
        inFlight[i]!.shift()?.(copies[i]!);
        tabs[i]!.refresh();
      }
    }
    const later = open('later', storageOf(disk));
    later.merge(PATH);
    const missing = lines.filter((line) => !later.read(PATH).includes(line));
    if (missing.length + later.conflicts.length > 0)
      throw new Error(`Order ${order} gives this text:\n${later.read(PATH)}`);
  }
});

test('tabs that take turns have no conflict, and leave one version in the storage', () => {
  const items: Items = {};
  const tabs = ['one', 'other'].map((tab) => open(tab, storageOf(items)));
  for (const tab of [...tabs, ...tabs]) {
    tab.refresh();
    tab.write(PATH, `${tab.read(PATH)}!`);
    expect(tab.conflicts).toEqual([]);
  }
  expect(Object.keys(items)).toHaveLength(1);
  expect(open('later', storageOf(items)).read(PATH)).toBe('stub!!!!');
});

test('a tab keeps its text if the storage is cleared, and knows that it is not saved', () => {
  const items: Items = {};
  const tab = open('one', storageOf(items));
  tab.write(PATH, 'written');
  for (const key of Object.keys(items)) delete items[key];
  tab.refresh();
  expect([tab.read(PATH), tab.complete]).toEqual(['written', false]);
});

test('an own file appears in other tabs even if it is empty, and stays deleted after a reload', () => {
  const [storage, own] = [storageOf({}), 'lab1/own/a.ts'];
  const [one, other] = [open('one', storage), open('other', storage)];
  one.write(own, '');
  expect([other.refresh(), other.all()[own]]).toEqual([[own], '']);
  one.remove(own);
  expect(other.refresh()).toEqual([own]);
  for (const tab of [one, other, open('reloaded', storage)]) expect(tab.all()).toEqual({ [PATH]: 'stub' });
});

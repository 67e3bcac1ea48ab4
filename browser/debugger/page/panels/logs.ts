import type { LogEntry, StoreState } from '#cli/debug/messages';
import { element } from '#browser/report/element';

/** The number of colours for terms. */
const COLORS = 6;
/** The maximum number of log entries that are shown. To see older ones, the user can step back. */
const ENTRIES_MAX = 200;

/** The logs of all peers of a region, one below the other: the same index is in the same column. */
export function logPanel(stores: readonly StoreState[], before: readonly StoreState[]): readonly HTMLElement[] {
  const regions = [...new Set(stores.flatMap(({ peers }) => peers.map(({ region }) => region)))].sort(
    (left, right) => left - right,
  );
  if (regions.length === 0) return [element('p', {}, 'No store has a log now.')];
  return [
    ...regions.flatMap((region) => [
      ...(regions.length > 1 ? [element('h2', {}, `Region ${region}`)] : []),
      logsOf(
        region,
        stores.map((store) => ({ store, old: before.find(({ actor }) => actor === store.actor) })),
      ),
    ]),
    element(
      'p',
      { class: 'muted' },
      'The colour is the term. Dashed: not committed. Dotted: not on the disk, lost in a crash. Marked: ' +
        'changed by this event.',
    ),
  ];
}

function logsOf(region: number, stores: readonly { store: StoreState; old: StoreState | undefined }[]): HTMLElement {
  const logs = stores.flatMap(({ store, old }) => {
    const log = store.peers.find((peer) => peer.region === region)?.log;
    return log === undefined
      ? []
      : [{ actor: store.actor, log, old: old?.peers.find((peer) => peer.region === region)?.log }];
  });
  if (logs.every(({ log }) => log.length === 0)) return element('p', {}, 'The logs are empty.');
  const last = Math.max(0, ...logs.map(({ log }) => log.at(-1)?.index ?? 0));
  const first = Math.max(last - ENTRIES_MAX, Math.min(...logs.map(({ log }) => log[0]?.index ?? last)));
  const grid = element('div', { class: 'log', tabindex: '0', role: 'group', 'aria-label': 'Logs' });
  grid.style.gridTemplateColumns = `max-content repeat(${Math.max(1, last - first + 1)}, max-content)`;
  const place = (node: HTMLElement, row: number, column: number): HTMLElement => {
    node.style.gridArea = `${row} / ${column}`;
    return node;
  };
  for (let index = first; index <= last; index++)
    grid.append(place(element('span', { class: 'muted' }, `${index}`), 1, index - first + 2));
  logs.forEach(({ actor, log, old }, row) => {
    grid.append(place(element('span', { class: 'name' }, actor), row + 2, 1));
    for (const entry of log.filter(({ index }) => index >= first))
      grid.append(place(box(entry, old), row + 2, entry.index - first + 2));
  });
  // Scroll to the newest entries.
  requestAnimationFrame(() => (grid.scrollLeft = grid.scrollWidth));
  return grid;
}

function box(entry: LogEntry, old: readonly LogEntry[] | undefined): HTMLElement {
  const { index, term, text, isCommitted, isDurable } = entry;
  const was = old?.find((one) => one.index === index);
  const isChanged =
    old !== undefined &&
    (was?.term !== term || was.isCommitted !== isCommitted || was.isDurable !== isDurable || was.text !== text);
  const state = !isDurable ? ' volatile' : isCommitted ? '' : ' open';
  const notes = `${isCommitted ? ', committed' : ''}${isDurable ? '' : ', not on the disk'}`;
  const title = `${index}, term ${term}: ${text}${notes}`;
  return element(
    'span',
    { class: `entry term-${term % COLORS}${state}${isChanged ? ' changed' : ''}`, title },
    text === '' ? '–' : text,
  );
}

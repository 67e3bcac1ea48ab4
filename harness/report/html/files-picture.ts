import {
  type CrashedFile,
  FATES,
  type PowerFailure,
  describeCrashedName,
  fateOfName,
  nameOfFile,
  sectorRuns,
} from '#harness/report/model/files';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { describeFileCall } from '#harness/trace/print-file-call';
import { SECTOR_BYTES } from '#kit/design/files';

/** The number of power failures that the page shows. Only the last one is open. */
const FAILURES_MAX = 5;

/** A longer run of sectors with the same fate is drawn as one wide box with their count. */
const RUN_MAX = 8;

/** The files at the last power failures: what was synced, what was not, and what survived. Empty if there were none. */
export function renderPowerFailures(failures: readonly PowerFailure[]): string {
  if (failures.length === 0) return '';
  const all = [...failures.entries()].slice(-FAILURES_MAX).map(([i, failure]) => {
    const which = failures.length === 1 ? 'the power failure' : `power failure ${i + 1} of ${failures.length}`;
    const title = `Files of ${text(failure.actor)} at ${which} <span class="time">${failure.at / 1000} ms</span>`;
    return `<details${i === failures.length - 1 ? ' open' : ''}><summary>${title}</summary>${body(failure)}</details>`;
  });
  return `<section id="files" aria-label="Files at the power failures">${all.join('')}</section>`;
}

function body({ files, names, inFlight }: PowerFailure): string {
  const heads = ['file', 'synced', 'written', 'survived', `sectors of ${SECTOR_BYTES} bytes`];
  const legend = FATES.map(({ name, symbol, meaning }) => `<span>${box(name, symbol)} ${meaning}</span>`);
  const changes = names.map((name) => item(describeCrashedName(name), !name.survived));
  const calls = inFlight.map((call) => item(describeFileCall(call), false));
  return `<div class="failure"><div>
<table><thead><tr>${heads.map((head) => `<th scope="col">${head}</th>`).join('')}</tr></thead>
<tbody>${files.map(row).join('')}</tbody></table>
<p class="legend">${legend.join('')}<span>Sizes are in bytes.</span></p></div>
<div>${list('Not synced in the directory', changes)}${list('Calls in flight', calls)}</div></div>`;
}

function item(content: string, isLost: boolean): string {
  return `<li${isLost ? ' class="illegal"' : ''}>${text(content)}</li>`;
}

function list(title: string, items: readonly string[]): string {
  return `<h2 class="caption">${title}</h2>${items.length === 0 ? '<p>none</p>' : `<ol>${items.join('')}</ol>`}`;
}

function row(file: CrashedFile): string {
  const { after, synced, written, survived } = file;
  const fate = fateOfName(file) === '' ? '' : ` <span class="illegal">${text(fateOfName(file))}</span>`;
  const cells = [
    text(nameOfFile(file)),
    synced,
    written,
    ...(after === undefined ? ['', ''] : [survived, strip(file)]),
  ];
  return `<tr>${cells.map((cell, i) => `<td>${cell}${i === cells.length - 1 ? fate : ''}</td>`).join('')}</tr>`;
}

function strip(file: CrashedFile): string {
  const boxes = sectorRuns(file).flatMap(({ fate: { name, symbol, meaning }, first, count }) => {
    const title = (from: number, to: number): string =>
      `bytes ${from * SECTOR_BYTES} to ${to * SECTOR_BYTES - 1}: ${meaning}`;
    if (count > RUN_MAX) return [box(`${name} many`, `${count} ${symbol}`, title(first, first + count))];
    return Array.from({ length: count }, (_, i) => box(name, symbol, title(first + i, first + i + 1)));
  });
  return boxes.join('');
}

function box(classes: string, label: string, title?: string): string {
  return `<span class="sector ${classes}"${title === undefined ? '' : ` title="${title}"`}>${label}</span>`;
}

import type { Anomaly } from '#harness/checkers/snapshot-isolation/explain/anomaly';
import { escapeMarkup as text } from '#harness/report/html/escape';
import { TIMESTAMPS } from '#harness/report/timestamps';

import {
  type AnomalyLayout,
  type Arrow,
  type KeyLane,
  type PlacedText,
  type TransactionLane,
  layOutAnomaly,
} from './anomaly-layout';

/** The picture's widths in pixels, for a laptop and for a phone. The style sheet shows one of them. */
const WIDTHS = { wide: 1080, narrow: 372 } as const;

/** The transactions of an anomaly as a picture, for wide and for narrow screens. */
export function renderAnomaly(anomaly: Anomaly): string {
  const pictures = Object.entries(WIDTHS).map(([name, width]) =>
    picture(layOutAnomaly(anomaly, width), name, anomaly.name),
  );
  return `<section id="anomaly" aria-label="Transactions">
  <h2>${text(anomaly.name)}</h2>
  ${pictures.join('\n  ')}
  <p class="legend">${text(LEGEND)} ${text(TIMESTAMPS)}</p>
</section>`;
}

const LEGEND =
  'A bar is a transaction, from its start to its commit. It reads at its start, and its writes appear at its ' +
  'commit. An arrow leads to the transaction that must come later. The red arrow contradicts the timestamps.';

function picture(
  { width, height, moments, keys, lanes, arrows, snapshot }: AnomalyLayout,
  name: string,
  title: string,
): string {
  const grid = moments.map(
    ({ x, label }) =>
      `<line class="moment" x1="${x}" y1="20" x2="${x}" y2="${height}"/><text class="moment" x="${x}" ` +
      `y="14">${text(label)}</text>`,
  );
  const seen =
    snapshot === undefined
      ? ''
      : `<line class="snapshot" x1="${snapshot.x}" y1="20" x2="${snapshot.x}" y2="${snapshot.bottom}"/>`;
  const shapes = [
    ...grid,
    seen,
    ...keys.map(keyLane),
    ...lanes.map(bar),
    ...arrows.map((arrow) => line(arrow, name)),
    ...lanes.map(texts),
    ...arrows.map(({ label }) => placed(label, 'label')),
  ];
  return `<svg class="${name}" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" \
role="img" aria-label="${text(title)}">
<defs>${marker(name, 'normal')}${marker(name, 'closes')}</defs>
${shapes.join('\n')}
</svg>`;
}

function marker(picture: string, kind: string): string {
  return (
    `<marker id="${picture}-${kind}" class="${kind}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" ` +
    'markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z"/></marker>'
  );
}

function keyLane({ title, y, versions }: KeyLane): string {
  const dots = versions.map(
    ({ x, value }) =>
      `<circle class="version" cx="${x}" cy="${y}" r="5"/>${value === undefined ? '' : placed(value, 'value')}`,
  );
  return placed(title, 'key') + dots.join('');
}

function bar({ from, to, y, status, hasCommit }: TransactionLane): string {
  const [left, right] = [Math.min(from, to), Math.max(from, to)];
  const commit = hasCommit ? `<circle class="version" cx="${to}" cy="${y}" r="5"/>` : '';
  return (
    `<rect class="bar ${status}" x="${left}" y="${y - 4}" width="${Math.max(4, right - left)}" height="8" ` +
    `rx="4"/><circle class="start" cx="${from}" cy="${y}" r="4.5"/>${commit}`
  );
}

function texts({ title, operations }: TransactionLane): string {
  return placed(title, 'name') + operations.map((operation) => placed(operation, 'operation')).join('');
}

function line({ path, closes }: Arrow, picture: string): string {
  const kind = closes ? 'closes' : 'normal';
  return `<path class="arrow ${kind}" d="${path}" marker-end="url(#${picture}-${kind})"/>`;
}

function placed({ x, y, text: content, isWrong }: PlacedText, kind: string): string {
  return `<text class="${kind}${isWrong ? ' wrong' : ''}" x="${x}" y="${y}">${text(content)}</text>`;
}

import type { SceneSize } from '#harness/report/story/boxes';
import { type End, type Route, type Wire, planRoutes } from '#harness/report/story/routes';
import type { Actor, Step } from '#harness/report/story/story';

import { classes, icon, inline, spoken } from './markup';
import { LABEL_POSITIONS } from './style';

/** A vertical line is longer than any gap, which clips it. So the line needs no knowledge of the gap's height. */
const BEYOND_GAP = 2000;

/** The radius of an arrow's corners, in pixels. An arrow narrower than `ROUND_MIN` percent has no room for it. */
const RADIUS = 8;
const ROUND_MIN = 10;

/** The gap between the clients and the machines, with the fault and the messages of a step. */
export function renderMessages(actors: readonly Actor[], { messages = [], fault }: Step, size: SceneSize): string {
  const lanes = planRoutes(actors, messages, size).map(renderRoute);
  const bolt =
    fault === undefined ? '' : `<p class="story-fault">${icon('fault')}${spoken('Fault: ')}${inline(fault)}</p>`;
  return `<div class="story-gap">${bolt}${lanes.join('')}</div>`;
}

/** If the sender or the receiver has no box, there is no arrow, and the label names both. */
function renderRoute({ from, to, label, is, wires, x }: Route): string {
  const position = Math.round((x / 100) * LABEL_POSITIONS);
  const [senders, receivers] = [from.join(' and '), to.join(' and ')];
  const route =
    wires.length === 0 ? inline(`${senders} → ${receivers}: `) : spoken(`Message from ${senders} to ${receivers}: `);
  const fate = is !== undefined && is !== 'ok' ? spoken(` (${is === 'pending' ? 'in flight' : is})`) : '';
  const drawn = (draw: (wire: Wire) => string): string =>
    wires.length === 0 ? '' : `<svg class="story-wire" aria-hidden="true">${wires.map(draw).join('')}</svg>`;
  return `<div ${classes('message', is)}>${drawn((wire) => renderTips(wire, is === 'lost'))}\
<div ${classes('lane', `at-${position}`)}>${drawn(renderLine)}<p>${route}${inline(label)}${fate}</p></div></div>`;
}

/** Positions are in percent and the corners in pixels, so each half of the line is moved away from its corner. */
function renderLine([from, to]: Wire): string {
  const radius = Math.abs(from.x - to.x) < ROUND_MIN ? 0 : RADIUS;
  const middle = percent((from.x + to.x) / 2);
  const half = ({ x, isAbove }: End, other: End): string => {
    const [across, down] = [Math.sign(other.x - x) * radius, isAbove ? -radius : radius];
    return `<line x1="${percent(x)}" y1="50%" x2="${percent(x)}" y2="${isAbove ? '-' : ''}${BEYOND_GAP}" \
transform="translate(0 ${down})"/><line x1="${percent(x)}" y1="50%" x2="${middle}" y2="50%" \
transform="translate(${across})"/><svg x="${percent(x)}" y="50%"><path d="M0 ${down}Q0 0 ${across} 0"/></svg>`;
  };
  return half(from, to) + half(to, from);
}

/** A dot at the sender. At the receiver is an arrowhead, or a cross if the message is lost. */
function renderTips([from, to]: Wire, isLost: boolean): string {
  const at = ({ x, isAbove }: End, shape: string): string =>
    `<svg x="${percent(x)}" y="${isAbove ? '0' : '100%'}">\
<g transform="scale(1 ${isAbove ? 1 : -1})">${shape}</g></svg>`;
  return at(from, '<circle cy="4" r="3"/>') + at(to, `<path d="${isLost ? TIPS.lost : TIPS.arrived}"/>`);
}

/** The end of an arrow that points up to the origin, as a path of SVG. */
export const TIPS = { arrived: 'M-5 8 0 1 5 8', lost: 'M-5 2 5 12M5 2-5 12' };

function percent(x: number): string {
  return `${x.toFixed(1)}%`;
}

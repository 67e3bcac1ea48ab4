import type { Actor, Step, StoryMessage } from '#harness/story/story';

import { classes, inline, spoken } from './markup';
import { LABEL_POSITIONS } from './style';

/** Where an arrow touches a box. */
interface End {
  /** In percent of the width of the scene. */
  readonly x: number;
  /** Whether the box is above the gap. */
  readonly isAbove: boolean;
}

/** The distance of two arrows at one box, as a share of its width. */
const SPREAD = 0.44;

/** A vertical line is longer than any gap, which clips it. So the line needs no knowledge of the gap's height. */
const BEYOND_GAP = 2000;

const BOLT = '<svg viewBox="0 0 16 16" aria-hidden="true"><path d="M10 0 2 9h5l-1 7 8-9H9z"/></svg>';

/**
 * The gap between the clients and the machines, with the fault and the messages of a step. Each message has a lane of
 * its own, in which its label is. Its arrow leads from the sender to that lane, along it, and to the receiver.
 */
export function renderMessages(actors: readonly Actor[], { messages = [], fault }: Step): string {
  const lanes = messages.map((message, i) => {
    const shift = (i - (messages.length - 1) / 2) * SPREAD;
    return renderMessage(message, arrowEnds(actors, message, shift));
  });
  const bolt = fault === undefined ? '' : `<p class="story-fault">${BOLT}${spoken('Fault: ')}${inline(fault)}</p>`;
  return `<div class="story-gap">${bolt}${lanes.join('')}</div>`;
}

/** @param shift the distance from the middle of a box, as a share of its width */
function arrowEnds(actors: readonly Actor[], message: StoryMessage, shift: number): readonly [End, End] | undefined {
  const [from, to] = [message.from, message.to].map((name) => actors.find((actor) => actor.name === name));
  if (from === undefined || to === undefined) return undefined;
  const row = ({ kind }: Actor): readonly Actor[] => actors.filter((actor) => actor.kind === kind);
  const x = (actor: Actor, by: number): number => (100 * (row(actor).indexOf(actor) + 0.5 + by)) / row(actor).length;
  const ends = (fromX: number, toX: number): readonly [End, End] => [
    { x: fromX, isAbove: from.kind === 'client' },
    { x: toX, isAbove: to.kind === 'client' },
  ];
  if (from === to) return ends(x(from, shift - SPREAD / 4), x(to, shift + SPREAD / 4));
  if (from.kind === to.kind) {
    // Two arrows between the same boxes of a row do not cross if one lies inside the other.
    const inward = Math.sign(x(to, 0) - x(from, 0)) * (from.kind === 'machine' ? shift : -shift);
    return ends(x(from, inward), x(to, -inward));
  }
  // A box that is alone in its row is opposite all others, so the arrow can be straight.
  if (row(from).length === 1) return ends(x(to, shift), x(to, shift));
  if (row(to).length === 1) return ends(x(from, shift), x(from, shift));
  // The arrow in the upper lane turns first. It crosses the other one unless it is on the side to which both turn.
  const [client, machine] = from.kind === 'client' ? [from, to] : [to, from];
  const side = x(machine, 0) > x(client, 0) ? -shift : shift;
  return ends(x(from, side), x(to, side));
}

/** @param ends `undefined` if the sender or the receiver has no box. Then the label names both. */
function renderMessage({ from, to, label, is }: StoryMessage, ends: readonly [End, End] | undefined): string {
  const middle = ends === undefined ? 50 : (ends[0].x + ends[1].x) / 2;
  const position = Math.round((middle / 100) * LABEL_POSITIONS);
  const route = ends === undefined ? inline(`${from} → ${to}: `) : spoken(`Message from ${from} to ${to}: `);
  const fate = is === 'lost' || is === 'refused' ? spoken(` (${is})`) : '';
  return `<div ${classes('message', is)}>${ends === undefined ? '' : renderTips(ends, is === 'lost')}\
<div ${classes('lane', `at-${position}`)}>${ends === undefined ? '' : renderLine(ends)}\
<p>${route}${inline(label)}${fate}</p></div></div>`;
}

function renderLine(ends: readonly [End, End]): string {
  const verticals = ends.map(
    ({ x, isAbove }) =>
      `<line x1="${percent(x)}" y1="50%" x2="${percent(x)}" y2="${isAbove ? '-' : ''}${BEYOND_GAP}"/>`,
  );
  const horizontal = `<line x1="${percent(ends[0].x)}" y1="50%" x2="${percent(ends[1].x)}" y2="50%"/>`;
  return `<svg class="story-wire" aria-hidden="true">${verticals.join('')}${horizontal}</svg>`;
}

/** A dot at the sender. At the receiver is an arrowhead, or a cross if the message is lost. */
function renderTips([from, to]: readonly [End, End], isLost: boolean): string {
  const at = ({ x, isAbove }: End, shape: string): string =>
    `<svg x="${percent(x)}" y="${isAbove ? '0' : '100%'}">\
<g transform="scale(1 ${isAbove ? 1 : -1})">${shape}</g></svg>`;
  const tip = `<path d="${isLost ? 'M-5 2 5 12M5 2-5 12' : 'M-5 8 0 1 5 8'}"/>`;
  return `<svg class="story-wire" aria-hidden="true">${at(from, '<circle cy="2" r="3"/>')}${at(to, tip)}</svg>`;
}

function percent(x: number): string {
  return `${x.toFixed(1)}%`;
}

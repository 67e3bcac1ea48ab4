/** Tells the failure of a test whose nodes speak a protocol that the harness does not know. */
import { isClientActor } from '#harness/report/model/event-data';
import type { FailureReport } from '#harness/report/report-data';
import { placeAt } from '#harness/report/story/fact';
import type { FailedRun } from '#harness/report/story/failed-run';
import { clipped } from '#harness/report/story/sentences';
import { capitalized } from '#harness/report/story/subject';
import { changesBetween, withoutDetails } from '#harness/report/story/tell-story';
import type { Clue } from '#harness/story/clue';
import { ACTORS_MAX, SENTENCE_MAX, STEPS_MAX, type Step, type StoryMessage } from '#harness/story/story';

import { findCauses } from './causes';
import { remarksOn } from './deliveries';
import { type Focus, focusOf } from './focus';
import { stateOf } from './node-states';
import { type Reaction, earlySend, reactionsIn } from './reactions';
import { arrowFor, tellReaction } from './tell-reaction';

export function hasLabNodes({ events }: FailedRun): boolean {
  return events.some(({ data, kind }) => kind === 'start' && data.isLabNode === true);
}

export function causalStory(run: FailedRun): Required<Pick<FailureReport, 'story' | 'clues'>> {
  const grouped = reactionsIn(run.events);
  const focus = focusOf(run, grouped);
  const remarks = remarksOn(grouped.reactions);
  const clocks = wrongClock(run);
  const { told, deadEnd } = findCauses(run, grouped, focus, remarks, STEPS_MAX - 1 - clocks.length);
  const steps = [
    ...clocks,
    ...told.map((each) => tellReaction(each, { told, remarks, deadEnd })),
    lastStep(run, focus),
  ].sort((left, right) => Number(left.isBroken ?? 0) - Number(right.isBroken ?? 0) || left.event! - right.event!);
  const names = castOf(steps, told, focus);
  // A step shows its own node after the reaction, which may end later than the next step begins.
  const statesAt = (position: number) =>
    Object.fromEntries(
      names.map((name) => {
        const ends = told
          .filter(({ node, index }) => node === name && index <= position)
          .map(({ events }) => events.at(-1)!.index);
        return [name, stateOf(name, run.events.slice(0, Math.max(position, ...ends) + 1), told)];
      }),
    );
  const states = [statesAt(steps[0]!.event! - 1), ...steps.map(({ event }) => statesAt(event!))];
  const isCast = ({ from, to }: StoryMessage): boolean => from !== to && names.includes(from) && names.includes(to);
  const comparison = run.subject?.comparison;
  return {
    story: {
      actors: names.map((name) => ({
        name,
        kind: isClientActor(name) ? 'client' : 'machine',
        state: states[0]![name]!,
      })),
      steps: steps.map(({ messages = [], ...step }, i) => ({
        ...step,
        state: changesBetween(states[i]!, states[i + 1]!),
        messages: messages.filter(isCast),
      })),
      namesColumns: true,
      ...(comparison && { comparison }),
    },
    clues: earlyMessage(told, steps),
  };
}

/** The last wrong clock. Unlike other faults, it leaves no sign in the events. */
function wrongClock({ faults, events }: FailedRun): Step[] {
  const clock = faults.findLast(({ kind, fromMicros }) => kind === 'clock' && fromMicros <= events.at(-1)!.at);
  if (clock === undefined) return [];
  const event = events.findIndex(({ at }) => at >= clock.fromMicros);
  return [{ say: clipped(`${capitalized(clock.label)}.`, SENTENCE_MAX), fault: 'wrong clock', event }];
}

/** The message of the failure, with the request and the answer if the answer is wrong. */
function lastStep({ message, events }: FailedRun, { call }: Focus): Step {
  const request = call?.request?.input?.send;
  return {
    say: clipped(withoutDetails(message), SENTENCE_MAX),
    isBroken: true,
    event: call?.end?.index ?? events.length - 1,
    messages: [
      ...(request === undefined ? [] : [arrowFor(request)]),
      ...(call?.answer === undefined ? [] : [{ ...arrowFor(call.answer.send), is: 'wrong' as const }]),
    ],
  };
}

/** The actors that the picture has room for. Nodes come before clients, because their messages explain the failure. */
function castOf(steps: readonly Step[], told: readonly Reaction[], { nodes, call }: Focus): string[] {
  const ends = steps.toReversed().flatMap(({ messages = [] }) => messages.flatMap(({ from, to }) => [from, to]));
  const acting = [...told.toReversed().map(({ node }) => node), ...ends];
  const first = [...nodes.slice(0, 2), ...(call === undefined ? [] : [call.invoke.actor])];
  const names = new Set([...first, ...acting.filter((name) => !isClientActor(name)), ...acting]);
  return [...names].slice(0, ACTORS_MAX).sort(new Intl.Collator('en', { numeric: true }).compare);
}

/** Marks the line that sent a message during a write that a crash has hit. Some protocols may, so it is a guess. */
function earlyMessage(told: readonly Reaction[], steps: readonly Step[]): Clue[] {
  const crashes = told.filter(({ cause }) => cause === 'crash');
  const early = told.find((each) => earlySend(each) && crashes.some(({ interrupted }) => interrupted.includes(each)));
  const { line, by, sentLine = line, sentBy = by, type } = (early && earlySend(early))?.data ?? {};
  if (sentLine === undefined) return [];
  const claim = `This line sent the ${type} before the write was durable.`;
  return [
    {
      kind: 'guess',
      claim,
      step: steps.findIndex(({ event }) => event === early!.index) + 1,
      place: placeAt(sentLine, sentBy),
    },
  ];
}

import type { FailureReport } from '#harness/report/report-data';
import type { Story } from '#harness/report/story/story';

import { sampleAnomaly } from './sample-anomaly';

/**
 * An injection payload that runs if a page treats it as HTML. It closes an attribute and a script, opens a comment, and
 * has a line separator that old JavaScript treats as a line end.
 */
const HOSTILE = `"'></script><img src=x onerror="window.hacked = true"><!--\u2028&amp;`;

/** The payload, also inside the backticks of a story's text. */
const CODE = `${HOSTILE} \`${HOSTILE}\``;

function hostileStory(): Story {
  const state = { standing: CODE, rows: { [CODE]: [{ text: CODE, note: CODE }], '': [{ text: CODE }] } };
  const messages = [HOSTILE, CODE].map((to) => ({ from: HOSTILE, to, label: CODE }));
  return {
    actors: [{ name: HOSTILE, kind: 'machine', state: {} }],
    steps: [{ say: CODE, fault: CODE, state: { [HOSTILE]: state }, messages, event: 1 }],
  };
}

/** For tests: a report in which every text that a solution can influence is an HTML injection. */
export function hostileReport(): FailureReport {
  return {
    title: HOSTILE,
    headline: HOSTILE,
    testId: HOSTILE,
    seed: 1,
    shownSeed: 1,
    verdict: 'crash',
    property: HOSTILE,
    message: HOSTILE,
    story: hostileStory(),
    clues: (['fact', 'guess'] as const).map((kind) => {
      const place = { file: HOSTILE, line: 1, function: HOSTILE };
      return { kind, claim: CODE, place, caller: place, excerpt: { firstLine: 1, lines: [HOSTILE, `// ${CODE}`] } };
    }),
    hint: { text: CODE, count: 2 },
    references: HOSTILE,
    docs: HOSTILE,
    replay: HOSTILE,
    hintCommands: { first: HOSTILE, next: HOSTILE },
    axis: 'time',
    leftOut: 0,
    actors: ['client 1', 'store 1', `store ${HOSTILE}`],
    faults: [{ label: HOSTILE, kind: HOSTILE, actors: [HOSTILE], fromMicros: 0, toMicros: null }],
    events: [
      { at: 0, actor: 'client 1', kind: 'invoke', data: { operation: 1, what: HOSTILE } },
      { at: 1, actor: 'client 1', kind: 'send', data: { message: 1, to: 'store 1', type: HOSTILE, summary: HOSTILE } },
      { at: 2, actor: 'store 1', kind: 'receive', data: { message: 1, from: 'client 1' } },
      { at: 3, actor: 'store 1', kind: 'log', data: { message: HOSTILE } },
      { at: 4, actor: 'store 1', kind: 'status', data: { role: HOSTILE, term: 1, [HOSTILE]: HOSTILE } },
      { at: 5, actor: `store ${HOSTILE}`, kind: HOSTILE, data: { [HOSTILE]: HOSTILE } } as never,
      { at: 6, actor: 'client 1', kind: 'return', data: { operation: 1, outcome: 'answered', result: HOSTILE } },
      { at: 7, actor: 'world', kind: 'crash', data: { property: HOSTILE } },
    ],
    illegalOperations: [{ actor: 'client 1', operation: 1 }],
    anomaly: sampleAnomaly(HOSTILE),
    history: HOSTILE,
  };
}

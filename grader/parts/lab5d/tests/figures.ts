/**
 * Goal: any efficient design passes these tests. Method: clients put load on three stores without faults. The host
 * counts messages and syncs, and measures virtual time. Each limit lies between the results of a naive solution and of
 * the reference. Three tests also measure a follower that catches up, with one of their seeds.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { thesis } from '#grader/parts/scenarios/references';

import { LAGGING_FOLLOWER, checkCatchUp, measureCatchUp } from './scenarios/catch-up';
import { type FigureLimit, checkFigure } from './scenarios/figure-limits';
import { type Load, NETWORK, measure } from './scenarios/measure';

const ONE_CLIENT: Load = { clients: 1, commands: 200 };
const CLIENTS: Load = { clients: 16, commands: 1_000 };
const SLOW_MACHINE: Load = { clients: 64, commands: 1_000, speed: { applyCommandMs: 0.2 } };
const BURST: Load = { clients: 500, commands: 500, speed: { applyCommandMs: 0.1, maxPending: 32 } };

/** The performance limits, keyed by test name. */
export const FIGURE_LIMITS = {
  'few-messages': {
    property: 'messages per command',
    load: CLIENTS,
    figure: 'messages',
    max: 2_000,
    naive: 4_624,
    reference: 528,
  },
  'few-syncs': {
    property: 'syncs per command',
    load: CLIENTS,
    figure: 'syncs',
    max: 800,
    naive: 4_116,
    reference: 378,
  },
  'needless-syncs': {
    property: 'syncs per command',
    load: ONE_CLIENT,
    figure: 'syncs',
    max: 3_400,
    naive: 4_080,
    reference: 3_000,
  },
  'one-client': {
    property: 'time per command',
    load: ONE_CLIENT,
    figure: 'milliseconds',
    max: 6_500,
    naive: 10_648,
    reference: 4_598,
  },
  'many-clients': {
    property: 'time per command',
    load: CLIENTS,
    figure: 'milliseconds',
    max: 580,
    naive: 9_801,
    reference: 446,
  },
  'slow-state-machine': {
    property: 'time per command',
    load: SLOW_MACHINE,
    figure: 'milliseconds',
    max: 430,
    naive: 10_002,
    reference: 308,
  },
  'all-at-once': {
    property: 'time per command',
    load: BURST,
    figure: 'milliseconds',
    max: 600,
    naive: 10_002,
    reference: 294,
  },
} as const satisfies Readonly<Record<string, FigureLimit>>;

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'docsAnchor' | 'references' | 'settings'>;

function figureTest(name: keyof typeof FIGURE_LIMITS, definition: Definition): SimulatedTest {
  return gradedTest('lab5d', name, {
    ...definition,
    method: 'simulation',
    network: NETWORK,
    recordsName: true,
    async run(context) {
      const limit = FIGURE_LIMITS[name];
      const measured = await measure(context, limit.load);
      // Record the result as output, which the grader prints when it runs a single seed.
      context.simulation.record('test', 'output', { line: checkFigure(measured, limit) });
      if (!context.setting(LAGGING_FOLLOWER)) return;
      const line = checkCatchUp(await measureCatchUp(context, measured.group), limit);
      context.simulation.record('test', 'output', { line });
    },
  });
}

export const figureTests: readonly SimulatedTest[] = [
  figureTest('few-messages', {
    title: 'Commands of 16 clients share messages: at most 2,000 per 1,000 commands. So do missed entries',
    settings: [LAGGING_FOLLOWER],
    points: 8,
    docsAnchor: 'messages',
    references: thesis('section 10.2.2'),
  }),
  figureTest('few-syncs', {
    title: 'Commands of 16 clients share syncs: at most 800 per 1,000 commands. So do missed entries',
    settings: [LAGGING_FOLLOWER],
    points: 8,
    docsAnchor: 'syncs',
    references: thesis('section 10.2.2'),
  }),
  figureTest('needless-syncs', {
    title: 'A command of a single client costs one sync per store, and hardly any more',
    points: 4,
    docsAnchor: 'syncs',
    references: thesis('section 3.8'),
  }),
  figureTest('one-client', {
    title: 'The stores write an entry at the same time: a single client waits at most 6.5 ms for a command',
    points: 8,
    docsAnchor: 'time',
    references: thesis('section 10.2.1'),
  }),
  figureTest('many-clients', {
    title: '1,000 commands of 16 clients take at most 580 ms, and a follower catches up quickly',
    settings: [LAGGING_FOLLOWER],
    points: 8,
    docsAnchor: 'time',
    references: thesis('section 10.2.2'),
  }),
  figureTest('slow-state-machine', {
    title: 'A slow state machine works while the disk does: 1,000 commands take at most 430 ms',
    points: 8,
    docsAnchor: 'a-slow-state-machine',
    references: thesis('section 10.2'),
  }),
  figureTest('all-at-once', {
    title:
      '500 commands that arrive at once do not wait for another event when memory becomes free: ' +
      'at most 600 ms per 1,000 commands',
    points: 8,
    docsAnchor: 'memory',
    references: thesis('section 10.2.2'),
  }),
];

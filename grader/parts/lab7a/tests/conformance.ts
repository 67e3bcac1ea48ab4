/** Runs the conformance suite of all engines on the solution. The life cycle is the host's, so it is left out. */
import type { Engine } from '#kit/engine';
import { describeBatches } from '#kit/engines/conformance/batches';
import { describeBuffers } from '#kit/engines/conformance/buffers';
import { describeColumnFamilies } from '#kit/engines/conformance/column-families';
import { describeDurability } from '#kit/engines/conformance/durability';
import type { SuiteSubject } from '#kit/engines/conformance/engine-subject';
import { ConformanceFailure } from '#kit/engines/conformance/expect';
import { describeIterators } from '#kit/engines/conformance/iterators';
import { describeSnapshots } from '#kit/engines/conformance/snapshots';
import { gradedTest } from '#grader/catalogue/define-test';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { violation } from '#harness/verdict/verdict';

import { EngineStore } from './scenarios/engine-store';

/** With the first, nearly all data are in files. With the second, all data fit into the memory. */
const BUDGETS = [2048, 16 * 1024 * 1024];

type Chapter = readonly [Property, (subject: SuiteSubject) => void];

/** Runs each case with each budget, on a store of its own. Shrinking removes the cases that do not matter. */
async function runCases(context: ScenarioContext, restart: 'reopen' | 'crash', chapters: Chapter[]): Promise<void> {
  let number = 0;
  for (const memoryBytes of BUDGETS) {
    let store: EngineStore;
    const start = async (): Promise<Engine> => {
      store.crash();
      await store.start();
      return alreadyOpen(store.engine);
    };
    const make = (): Promise<Engine> => {
      store = new EngineStore(context, memoryBytes);
      return start();
    };
    for (const [property, describe] of chapters) {
      const cases: [string, () => Promise<void>][] = [];
      describe({ make, [restart]: start, define: (title, body) => void cases.push([title, body]) });
      for (const [title, body] of cases) {
        if (!context.shouldRun(1, ++number)) continue;
        await body().catch((error: unknown) => {
          if (!(error instanceof ConformanceFailure)) throw error;
          const message = `With memoryBytes ${memoryBytes}, this is false: ${title}.\n${error.message}`;
          throw violation(property, message, [], () => ({ unsafe: error.topic === 'data' }));
        });
      }
    }
  }
}

/** The suite opens its engines, but a store has done that at its start. */
function alreadyOpen(engine: Engine): Engine {
  return {
    open: () => Promise.resolve(),
    write: (batch, options) => engine.write(batch, options),
    snapshot: () => engine.snapshot(),
    close: () => engine.close(),
  };
}

export const conformance = gradedTest('lab7a', 'conformance', {
  title: 'With a tiny and with a large budget of memory, the engine passes the conformance suite of all engines',
  points: 5,
  gate: true,
  seeds: 1,
  references: 'Petrov, Database Internals (2019), part I',
  docsAnchor: 'the-engine',
  maxEvents: 5_000_000,
  maxMilliseconds: 3_600_000,
  run: (context) =>
    runCases(context, 'reopen', [
      ['changes of a batch', describeBatches],
      ['column families', describeColumnFamilies],
      ['scan', describeIterators],
      ['snapshot', describeSnapshots],
      ['buffers', describeBuffers],
      ['durability', describeDurability],
    ]),
});

export const simpleCrashes = gradedTest('lab7a', 'simple-crashes', {
  title: 'A synced batch, also an empty one, makes all earlier batches survive a power failure',
  points: 5,
  seeds: 8,
  references: 'Pillai et al., All File Systems Are Not Created Equal (2014)',
  docsAnchor: 'crashes',
  run: (context) => runCases(context, 'crash', [['durability', describeDurability]]),
});

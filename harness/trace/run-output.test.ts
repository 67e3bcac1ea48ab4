/** Goal: a solution that prints too much passes, and its output is cut. Output within the limit is complete. */
import type { CodeSource } from '#harness/simulation/code-source';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { makeConsole } from '#harness/workers/loader/node-api/console';

import { OUTPUT_CHARACTERS_MAX, OUTPUT_CUT } from './run-output';

type Print = (...values: unknown[]) => void;
type Printers = Record<'console.log' | 'runtime.log', Print>;

const code: CodeSource = { instance: (watcher) => ({ load: <Exports>() => makeConsole(watcher) as Exports }) };

/** Starts one store per function, one after the other. Each store calls its function. */
function run(...stores: readonly ((printers: Printers) => void)[]): Promise<RunResult> {
  return runScenario(
    {
      id: 'printing',
      faults: [],
      async run(context) {
        for (const print of stores) {
          const store = context.store(({ runtime }, scope) => {
            const { log } = scope.load<{ log: Print }>('console');
            return Promise.resolve(print({ 'console.log': log, 'runtime.log': (line) => runtime.log(String(line)) }));
          });
          await store.start();
        }
      },
    },
    { seed: 1, code, keepEvents: true },
  );
}

function printedLines({ trace }: RunResult): readonly unknown[] {
  return trace.flatMap(({ kind, data }) => (kind === 'output' ? [data.line] : kind === 'log' ? [data.message] : []));
}

const ALMOST_ALL = 'x'.repeat(OUTPUT_CHARACTERS_MAX - 2);

test.each(['console.log', 'runtime.log'] as const)('%s beyond the limit is cut, and the run passes', async (name) => {
  const result = await run(
    (printers) => [ALMOST_ALL, 'abcd', 'later'].forEach((line) => printers[name](line)),
    (printers) => printers[name]('another store'),
  );
  expect(result.failure).toBeUndefined();
  expect(printedLines(result).slice(1)).toEqual(['ab…', OUTPUT_CUT]);
});

test('each store may print up to the limit, with the console and with its runtime', async () => {
  const fill = (printers: Printers): void =>
    Object.values(printers).forEach((print) => [ALMOST_ALL, 'ab'].forEach((line) => print(line)));
  const lines = printedLines(await run(fill, fill));
  expect(lines.filter((line) => line !== ALMOST_ALL)).toEqual(['ab', 'ab', 'ab', 'ab']);
});

test('values are not formatted after the cut', async () => {
  const toJSON = jest.fn(() => ALMOST_ALL + ALMOST_ALL);
  await run((printers) => [1, 2, 3].forEach(() => printers['console.log']('%j', { toJSON })));
  expect(toJSON).toHaveBeenCalledTimes(1);
});

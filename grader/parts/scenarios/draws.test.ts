import type { InputValues } from '#harness/scenario/inputs';
import { runScenario } from '#harness/scenario/run-scenario';
import { purpose } from '#harness/simulation/choices/choices';

import { drawnRuns } from './draws';

const NUMBERS = purpose('numbers of a test of steps');
const code = { instance: () => ({ load: () => undefined as never }) };

/** Two runs of four steps, each of which draws one to three numbers. */
async function draw(variation: InputValues, stride?: number): Promise<{ drawn: number[][]; inputs: InputValues }> {
  const drawn: number[][] = [];
  const { inputs } = await runScenario(
    {
      id: 'steps',
      faults: [],
      run: (context) =>
        drawnRuns(context, NUMBERS, 2, (draws) => {
          for (const _ of draws.steps('inputs', 4, stride))
            drawn.push(Array.from({ length: draws.between(1, 3) }, () => draws.below(1000)));
        }),
    },
    { seed: 1, code, keepEvents: false, variation },
  );
  return { drawn, inputs };
}

test.each([undefined, 16])('the removal of a step changes no other step of any run (stride %p)', async (stride) => {
  const { drawn, inputs } = await draw({}, stride);
  const { 1: _removed, ...kept } = inputs.steps!['inputs 2']!;
  const shrunk = await draw({ steps: { 'inputs 2': kept } }, stride);
  expect(drawn).toHaveLength(8);
  expect(shrunk.drawn).toEqual(drawn.toSpliced(5, 1));
});

import { createRequire } from 'node:module';
import { basename, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { Figure } from '#harness/report/story/figure';
import type { Story } from '#harness/report/story/story';
import { runScenario } from '#harness/scenario/run-scenario';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { PART_FOLDERS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';

import { checkFigure } from './check-figure';
import { drawStill } from './draw-still';
import { type Scene, Stage } from './stage';

/** The file of each scene, by the name of its figure. */
export const SCENE_FILES: ReadonlyMap<string, string> = new Map(
  treeFiles(join(__dirname, 'scenes'))
    .filter((file) => file.endsWith('.ts'))
    .map((file) => [basename(file, '.ts'), join(__dirname, 'scenes', file)]),
);

const REFERENCE = new ModuleLoader({
  root: PROJECT_ROOT,
  parts: new Map(PART_FOLDERS.map((part) => [part, join(PROJECT_ROOT, 'reference', part)])),
  requireShared: require,
});

/**
 * Runs a scene with the reference.
 * @returns the contents of its files in `docs/figures/`, by file name
 * @throws Error if the run is not as the scene says, or if the figure breaks a rule
 */
export async function runScene(name: string): Promise<ReadonlyMap<string, string>> {
  const file = SCENE_FILES.get(name);
  if (file === undefined) throw new Error(`Unknown scene '${name}'. Scenes: ${[...SCENE_FILES.keys()].join(', ')}`);
  const { scene } = createRequire(__filename)(file) as { scene: Scene };
  const figure: Figure = { title: scene.title, freePlay: scene.freePlay, ...(await record(name, scene)) };
  const problems = checkFigure(figure);
  if (problems.length > 0) throw new Error(`The figure ${name} breaks a rule: ${problems.join('; ')}.`);
  return new Map([
    [`${name}.json`, printFigure(figure)],
    [`${name}.svg`, drawStill(figure)],
  ]);
}

async function record(name: string, scene: Scene): Promise<Story> {
  let story: Story | undefined;
  const { failure } = await runScenario(
    {
      id: name,
      faults: [],
      async run(context) {
        const stage = new Stage(context);
        await scene.run(stage);
        story = stage.finish();
        // The simulation notices the end of its script only after an event.
        await context.simulation.sleep(0);
      },
    },
    { seed: 1, code: REFERENCE, keepEvents: false, variation: { minimalLatency: true } },
  );
  if (failure !== undefined) throw new Error(`The scene ${name} has failed: ${failure.message}`);
  return story!;
}

/** JSON with one line per actor and step, so that a diff shows which step has changed. */
function printFigure({ actors, steps, ...head }: Figure): string {
  const lines = (items: readonly object[]): string => items.map((item) => JSON.stringify(item)).join(',\n');
  return `${JSON.stringify(head).slice(0, -1)},\n"actors":[\n${lines(actors)}\n],\n"steps":[\n${lines(steps)}\n]}\n`;
}

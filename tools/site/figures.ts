import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { bundle } from '#browser/build/bundle';
import { STILL_WIDTHS, drawStill } from '#browser/figures/picture/still';
import type { Recording } from '#browser/figures/recording/pack';
import { SCENES } from '#browser/figures/scenes/all';
import { PROJECT_ROOT } from '#grader/root';
import { escapeMarkup } from '#harness/story/html/escape';
import { FIGURE_STYLE } from '#harness/story/html/figure-style';
import { renderFigure } from '#harness/story/html/render-figure';
import { renderStory } from '#harness/story/html/render-story';
import { STORY_STYLE } from '#harness/story/html/style';
import { decodeText } from '#kit/decode-text';
import { freePlayRun, readFigure, stripOf } from '#tools/figures/figure-files';

/** The site path of the script that runs a page's figures. */
const PAGE_PROGRAM = 'assets/figures.js';

/** The page that opens the debugger on the run that its address names. */
export const FREE_PLAY_PAGE = 'debugger.html';

const PICTURE = /^(?:docs\/)?figures\/([\w-]+)\.svg$/;

/** Whether an image of a page is the picture of a figure. */
export function isFigurePicture(address: string): boolean {
  const [, name] = PICTURE.exec(address) ?? [];
  return isScene(name);
}

export function isScene(name: string | undefined): boolean {
  return SCENES.some((scene) => scene.name === name) || readFigure(name ?? '') !== undefined;
}

/** The HTML of a block `::: simulation NAME`, or of `::: simulation NAME strip`, which shows it as a report would. */
export function figureHtml([name = '', mode]: readonly string[]): string | undefined {
  const figure = readFigure(name);
  if (figure === undefined) return undefined;
  if (mode === 'strip') return renderStory(stripOf(figure));
  const link = `${FREE_PLAY_PAGE}#${escapeMarkup(freePlayRun(figure))}`;
  return renderFigure(figure, `<a href="${link}">Try your own faults in the debugger</a>`);
}

/**
 * The opening HTML of a figure. It shows a still picture, which the page's script replaces with the running simulation.
 * The picture is there twice, for wide and for narrow screens.
 */
export function figureStart(name: string): string {
  const scene = SCENES.find((candidate) => candidate.name === name)!;
  const narrow = drawStill(scene, JSON.parse(figureFile(`${name}.json`)) as Recording, STILL_WIDTHS.narrow);
  return (
    `<figure data-simulation="${name}" data-span-ms="${scene.spanMs}" data-title="${escapeMarkup(scene.title)}"` +
    `${scene.startsAtOnce === true ? ' data-starts-at-once' : ''}><div class="picture">` +
    `<div class="wide">${figureFile(`${name}.svg`)}</div><div class="narrow">${narrow}</div></div><figcaption>\n`
  );
}

function figureFile(name: string): string {
  return decodeText(readFileSync(join(PROJECT_ROOT, 'docs', 'figures', name)));
}

/**
 * `live`: figures run the reference in the browser. `recorded`: they play recorded runs, and the site contains no code
 * of the reference.
 */
export type FigureKind = 'live' | 'recorded';

/** Whether a page needs the programs of figures. */
export function hasFigure(body: string): boolean {
  return body.includes('<figure data-simulation=') || body.includes('<div class="story">');
}

/**
 * The `script` element for a page with figures.
 * @param to converts a path in the site to a URL relative to the page
 */
export function figureScript(to: (path: string) => string): string {
  return `<script src="${to('assets/player.js')}"></script>
<script src="${to(PAGE_PROGRAM)}" data-assets="${to('assets')}"></script>\n`;
}

/**
 * The files that pages with figures load, by their paths in the site. They are scripts: a page that was opened from
 * disk can load nothing else.
 */
export async function figureAssets(kind: FigureKind): Promise<ReadonlyMap<string, string>> {
  const page = [PAGE_PROGRAM, await bundle(`browser/figures/page/${kind}.ts`)] as const;
  const own = [
    ['assets/figures.css', STORY_STYLE + FIGURE_STYLE],
    ['assets/player.js', await bundle('browser/figures/player.ts')],
  ] as const;
  if (kind === 'recorded') return new Map([...own, page, ...SCENES.map(({ name }) => recordingScript(name))]);
  const worker = await bundle('browser/figures/worker/worker.ts');
  return new Map([...own, page, ['assets/figure-worker.js', `figureProgram = ${JSON.stringify(worker)};\n`]]);
}

function recordingScript(name: string): readonly [path: string, text: string] {
  const recording = figureFile(`${name}.json`).trimEnd();
  return [`assets/recordings/${name}.js`, `(globalThis.figureRecordings ??= {})['${name}'] = ${recording};\n`];
}

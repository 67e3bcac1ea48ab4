import { type Recording, unpack } from '#browser/figures/recording/pack';
import type { Scene } from '#browser/figures/scene';

import { drawPicture } from './draw';
import { MovingPicture } from './moving-picture';

/** The widths of still pictures, in pixels: the text of a page on a large screen, and on a phone. */
export const STILL_WIDTHS = { wide: 736, narrow: 330 } as const;

/** The state of the picture at the end of a recorded run. */
export function lastPicture({ spanMs }: Scene, { runs, words }: Recording, run = 0): MovingPicture {
  const picture = new MovingPicture(spanMs);
  for (const frame of unpack(runs[run]!.rows, words)) picture.add(frame);
  return picture;
}

/** The last picture of a scene's first recording, as SVG without a style sheet. */
export function drawStill(scene: Scene, recording: Recording, width: number): string {
  return drawPicture(lastPicture(scene, recording), width, scene.title);
}

/** The program of pages with figures that run the reference. */
import { loadScript } from '#browser/host/load-script';
import type { Frame } from '#browser/figures/messages';

import { showFigures } from './show-figures';

declare global {
  /** The program of the workers, as text. The file that is loaded on demand sets it. */
  var figureProgram: string | undefined;
}

let loading: Promise<void> | undefined;

showFigures((assets) => async (_scene, show) => {
  // A page that was opened from disk cannot read another file or start a worker from it, but it can run a script, which
  // contains the program as text.
  await (loading ??= loadScript(`${assets}/figure-worker.js`));
  const program = URL.createObjectURL(new Blob([figureProgram!], { type: 'text/javascript' }));
  const worker = new Worker(program);
  URL.revokeObjectURL(program);
  worker.onmessage = ({ data }: MessageEvent<Frame>) => show(data);
  return { send: (message) => worker.postMessage(message), end: () => worker.terminate() };
});

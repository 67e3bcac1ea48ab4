/**
 * The entry point for pages whose figures simulate the reference solution in the browser, instead of playing
 * recordings.
 */
import { loadScript } from '#browser/host/load-script';
import type { Frame } from '#browser/figures/messages';

import { showFigures } from './show-figures';

declare global {
  /** The source text of the workers. It is set by a script that is loaded on demand. */
  var figureProgram: string | undefined;
}

let loading: Promise<void> | undefined;

showFigures((assets) => async (_scene, show) => {
  // A page that was opened from disk cannot read another file or start a worker from it. But it can run a script, so
  // this script provides the worker's source text.
  await (loading ??= loadScript(`${assets}/figure-worker.js`));
  const program = URL.createObjectURL(new Blob([figureProgram!], { type: 'text/javascript' }));
  const worker = new Worker(program);
  URL.revokeObjectURL(program);
  worker.onmessage = ({ data }: MessageEvent<Frame>) => show(data);
  return { send: (message) => worker.postMessage(message), end: () => worker.terminate() };
});

/** The entry point for pages whose figures play recorded runs. It contains no code of the reference. */
import { loadScript } from '#browser/host/load-script';
import type { Recording } from '#browser/figures/recording/pack';
import { RecordedRun } from '#browser/figures/recording/recorded-run';

import { showFigures } from './show-figures';

declare global {
  /** The recorded runs, by the names of their scenes. The file of each scene adds its own. */
  var figureRecordings: Record<string, Recording> | undefined;
}

showFigures((assets) => async (scene, show) => {
  if (globalThis.figureRecordings?.[scene] === undefined) await loadScript(`${assets}/recordings/${scene}.js`);
  return new RecordedRun(figureRecordings![scene]!, show);
});

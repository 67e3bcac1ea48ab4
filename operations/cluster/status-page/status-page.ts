import { htmlBundle } from '#grader/output/html-bundle';
import { HEAD_SCRIPT } from '#harness/theme/frame';
import { LOGO_FILE } from '#harness/theme/logo';
import { PROMETHEUS_TYPE, prometheusText } from '#server/store-process/prometheus-text';
import type { ControlRoutes, PublicFiles } from '#server/supervisor/control-server';
import type { LocalCluster } from '#server/supervisor/local-cluster';

import type { ActivityLog } from './activity-log';
import { PAGE, STYLE } from './page';
import { pageState } from './page-state';
import type { SampleLoad } from './sample-load';
import type { StoreFaults } from './store-faults';
import { StoreWatch } from './store-watch';

export const STATUS_PAGE_SCRIPT = {
  name: 'status-page',
  entryPoint: 'browser/status-page/main.ts',
};

export const METRICS_PATH = '/metrics';

/** The status page and the metrics. They contain no keys or values, so they need no token. */
export function publicFiles(cluster: LocalCluster): PublicFiles {
  return {
    ...PAGE_FILES,
    [METRICS_PATH]: async () => ({ type: PROMETHEUS_TYPE, content: await metricsText(cluster) }),
  };
}

async function metricsText(cluster: LocalCluster): Promise<string> {
  const known = await Promise.all(
    cluster.stores().map(async (store) => ({ ...store, inspection: await cluster.inspect(store.id) })),
  );
  const present = cluster.statusFrom(known).stores.filter(({ state }) => state !== 'tombstone');
  const metricsOf = (id: number) => known.find((store) => store.id === id)!.inspection?.metrics;
  return prometheusText(present.map(({ id, regions, leaders }) => ({ id, regions, leaders, metrics: metricsOf(id) })));
}

const PAGE_FILES: PublicFiles = {
  '/': () => ({ type: 'text/html; charset=utf-8', content: PAGE }),
  '/style.css': () => ({ type: 'text/css; charset=utf-8', content: STYLE }),
  '/look.js': () => ({ type: 'text/javascript; charset=utf-8', content: HEAD_SCRIPT }),
  '/script.js': () => ({ type: 'text/javascript; charset=utf-8', content: htmlBundle(STATUS_PAGE_SCRIPT) }),
  '/icon.svg': () => ({ type: 'image/svg+xml', content: LOGO_FILE }),
};

/** The HTTP routes that the page's script calls. */
export function pageRoutes(
  cluster: LocalCluster,
  log: ActivityLog,
  faults: StoreFaults,
  load: SampleLoad,
): ControlRoutes {
  const watch = new StoreWatch(cluster);
  return {
    'GET /page-state': () => pageState(cluster, watch, log, load),
    'POST /load/start': withEmptyAnswer(() => load.start()),
    'POST /load/stop': withEmptyAnswer(() => load.stop()),
    'POST /stores/:id/kill': withEmptyAnswer((storeId) => faults.kill(storeId)),
    'POST /stores/:id/pause': withEmptyAnswer((storeId) => faults.pause(storeId)),
    'POST /stores/:id/resume': withEmptyAnswer((storeId) => faults.resume(storeId)),
    'POST /stores/:id/restart': withEmptyAnswer((storeId) => faults.restart(storeId)),
  };
}

/** A route that waits for an action, and then answers with an empty object. */
function withEmptyAnswer(action: (storeId: number) => void | Promise<void>): (storeId: number) => Promise<object> {
  return async (storeId) => {
    await action(storeId);
    return {};
  };
}

/** The URL of the status page. The token is in the fragment, which a browser does not send to the server. */
export function pageAddress({ port, token }: { readonly port: number; readonly token: string }): string {
  return `http://127.0.0.1:${port}/#${token}`;
}

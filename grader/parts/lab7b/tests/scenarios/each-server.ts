/** Lets a chosen server of lab7b answer reads, in any design. A wrong replica shows only when it serves. */
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';

import { RETRY_MS } from './late-messages';
import type { Server } from './round';
import { inTime } from './scripts';

/** A server that is behind cannot take over in the first attempt, but it catches up in it. */
const ATTEMPTS = 2;

/**
 * Reads the keys through a bare majority with `server`. The others of this majority restart, so `server` keeps its
 * memory and usually takes over. The remaining servers are cut off meanwhile.
 */
export async function readAt(
  group: DesignGroup,
  server: Server,
  helpers: readonly Server[],
  reader: DesignClient,
  keys: readonly string[],
): Promise<void> {
  const { context, servers } = group;
  const majority = [server, ...helpers].map(({ id }) => id);
  const side = servers.map(({ id }) => id).filter((id) => !majority.includes(id));
  const rejoin = context.startFault({ kind: 'partition', side, from: [...majority, reader.node.id] });
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    for (const helper of helpers) helper.crash('lost');
    await context.simulation.sleep(RETRY_MS);
    group.start();
    for (const key of keys) await inTime(group, reader, { kind: 'get', key });
    if (reader.server() === server.id) break;
  }
  rejoin();
}

/** Reads the keys at two servers that have not been serving. */
export async function readAtOthers(group: DesignGroup, reader: DesignClient, keys: readonly string[]): Promise<void> {
  const { context, servers } = group;
  const serving = context.tactics.busiest(servers.map(({ id }) => id));
  const others = servers.filter(({ id }) => id !== serving);
  const helpers = [servers.find(({ id }) => id === serving)!, ...others.slice(3)];
  for (const server of others.slice(0, 2)) await readAt(group, server, helpers, reader, keys);
}

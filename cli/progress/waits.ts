/** The waits of `server/system/waiting.ts`. A terminal also shows them before they print their first line. */
import * as waiting from '#server/system/waiting';

import { asStep, showInTerminal } from './progress';

export const waitUntil: typeof waiting.waitUntil = (look, options) =>
  asStep(() => waiting.waitUntil(async () => shown(await look()), options));

export const waitFor: typeof waiting.waitFor = (work, look, options) =>
  asStep(() => waiting.waitFor(work, () => shown(look()), options));

function shown<Found extends waiting.Pending | { readonly result: unknown }>(found: Found): Found {
  if ('what' in found) showInTerminal(`Waiting for ${found.what}`);
  return found;
}

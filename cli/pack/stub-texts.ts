import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { fromCheckout } from '#cli/checkout';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { treeFiles } from '#server/system/tree-files';

/**
 * The stubs by their paths: `labs/lab1/raw-api.ts`. In a checkout they are generated, because `labs/` may have been
 * edited.
 */
export function stubTexts(): Promise<ReadonlyMap<string, string>> {
  return (texts ??= readOrGenerate());
}

let texts: Promise<ReadonlyMap<string, string>> | undefined;

async function readOrGenerate(): Promise<ReadonlyMap<string, string>> {
  if (IS_INSTALLED)
    return new Map(
      treeFiles(PROJECT_ROOT, 'labs').map((name) => [name, decodeText(readFileSync(join(PROJECT_ROOT, name)))]),
    );
  return (await fromCheckout('generateStubs')({ check: true, root: PROJECT_ROOT })).files;
}

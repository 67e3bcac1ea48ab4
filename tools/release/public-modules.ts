/** The files of a checkout whose exports other people's programs rely on. */
import { readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

import { readJson } from './names';

export interface Module {
  /** The name under which programs import it, such as `#kit/engine`. */
  readonly name: string;
  readonly file: string;
  /** The only export that counts. Default: all. */
  readonly only?: string;
}

/** All of `#kit`, the stubs of the parts, the Raft node, and the package's client. */
export function publicModules(root: string): Module[] {
  const paths = ['kit', 'labs'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /(?<!\.test|\.bench|\.d)\.ts$/.test(file))
      .map((file) => `${folder}/${file.replaceAll(sep, '/').slice(0, -'.ts'.length)}`)
      .sort(),
  );
  const { types } = readJson<{ types: string }>(root, 'package.json');
  const client = types.replace(/^\.\/dist\/(.*)\.d\.ts$/, '$1.ts');
  return [
    ...[...paths, 'cluster/raft-node'].map((path) => ({ name: `#${path}`, file: join(root, `${path}.ts`) })),
    { name: 'typekv', file: join(root, client) },
  ];
}

/** The types of results, and their files. */
const RESULT_TYPES: Readonly<Record<string, string>> = {
  GradeResults: 'grader/run/results.ts',
  ClassResults: 'teach/class/results.ts',
  ClusterStatus: 'server/supervisor/cluster-status.ts',
};

/** The types of results. They also have the optional fields, which a sample of results may lack. */
export function resultModules(root: string): Module[] {
  return Object.entries(RESULT_TYPES).map(([only, file]) => ({ name: 'results', file: join(root, file), only }));
}

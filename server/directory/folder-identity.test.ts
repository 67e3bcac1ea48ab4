import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UPGRADED } from '#cluster/cluster-identity';
import { folderForTest } from '#harness/testing/fixtures';
import type { ClusterFile } from './cluster-record';
import { claimFolders, identityOfDirectory, markFolder } from './folder-identity';

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)];
const OLD = `upgraded-${A}`;
const RELEASED: ClusterFile = { addresses: new Map([1, 2, 3].map((id) => [id, `h:${id}`])), initialized: new Set() };
const SCHEDULER = { founders: [1, 2, 3], initialized: new Set<number>(), replicas: 3 };

let directory: string;
beforeEach(() => (directory = folderForTest()));

/** A folder with data. Without `cluster`, it is that of an earlier release. */
function folder(storeId: number, cluster?: string, kind = 'store'): string {
  const path = join(directory, `${kind}-${storeId}`);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'CURRENT'), '');
  if (cluster !== undefined) markFolder(path, { cluster, storeId });
  return path;
}

test('the folder of another cluster, of another store or of an earlier release is refused', () => {
  const store = { cluster: A, storeId: 1 };
  expect(() => claimFolders([folder(1)], store)).toThrow('belongs to a store of a cluster of an earlier release');
  expect(() => claimFolders([folder(1, B)], store)).toThrow(`store 1 of cluster ${B}, not to store 1 of cluster ${A}`);
  expect(() => claimFolders([folder(2, A)], store)).toThrow(`store 2 of cluster ${A}, not to store 1 of cluster ${A}`);
  expect(() => claimFolders([folder(1, A), folder(1, B, 'scheduler')], store)).toThrow('scheduler-1 belongs to');
  expect(() => claimFolders([folder(1, A)], { cluster: UPGRADED, storeId: 1 })).toThrow('not to store 1 of a cluster');
});

test('a store that crashed after it wrote the identity into one folder writes it into the other', () => {
  const folders = [folder(1, OLD), folder(1, undefined, 'scheduler')];
  const store = { cluster: UPGRADED, storeId: 1 };
  expect([claimFolders(folders, store), claimFolders(folders.slice(1), store)]).toEqual([OLD, OLD]);
});

test('a damaged identity is an error of the disk', () => {
  writeFileSync(join(folder(1), 'identity.json'), '{"cluster": 1}');
  expect(() => claimFolders([folder(1)], { cluster: OLD, storeId: 1 })).toThrow('identity.json cannot be read');
});

test('the folders restore an identity that an earlier release has dropped from cluster.json', () => {
  for (const storeId of [1, 2, 3]) folder(storeId);
  expect(identityOfDirectory(directory, { ...RELEASED, scheduler: SCHEDULER })).toBeUndefined();
  expect(identityOfDirectory(directory, RELEASED)).toMatch(/^upgraded-[0-9a-f]{16}$/);
  folder(3, OLD);
  expect(identityOfDirectory(directory, RELEASED)).toBe(OLD);
  folder(2, OLD);
  expect(identityOfDirectory(directory, { ...RELEASED, scheduler: SCHEDULER })).toBe(OLD);
});

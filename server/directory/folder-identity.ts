/**
 * Each folder of a store names its owner in `identity.json`. It is a file beside those of the engine, so that it can be
 * checked before the data are opened.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import {
  folderProblem,
  identityOfFolders,
  isIdentity,
  type StoreIdentity,
  UPGRADED,
  upgradedIdentity,
} from '#cluster/cluster-identity';
import { TypeKVError } from '#kit/errors';
import { LAB_FILES } from '#server/leveldb/files/format-file';
import { writeDurably } from '#server/system/files';
import { makePrivateFolder, restrictToOwner } from '#server/system/private-files';

import type { ClusterFile } from './cluster-record';

const NAME = 'identity.json';

/** The identity of a cluster that is being created. */
export function newIdentity(): string {
  return randomBytes(8).toString('hex');
}

/**
 * The identity with which the stores of a directory start.
 * @param known the directory's `cluster.json`; `undefined` for a new cluster
 * @returns `undefined` if the stores must agree on one through the scheduler
 */
export function identityOfDirectory(directory: string, known: ClusterFile | undefined): string | undefined {
  if (known === undefined) return newIdentity();
  if (known.identity !== undefined) return known.identity;
  const stores = [...known.addresses.keys()].map((storeId) => join(directory, `store-${storeId}`));
  const folders = stores.filter(hasData).map((folder) => {
    try {
      return ownerOf(folder)?.cluster ?? UPGRADED;
    } catch {
      // The store reports this error when it starts.
      return UPGRADED;
    }
  });
  const found = identityOfFolders(folders);
  if (found !== undefined || known.scheduler !== undefined) return found;
  // A cluster without a scheduler has only this directory. A crash may have interrupted an earlier attempt.
  return folders.find((identity) => identity.startsWith(`${UPGRADED}-`)) ?? upgradedIdentity(newIdentity());
}

/**
 * Checks that the folders belong to a store, closes them to other users, and writes the identity into those
 * that lack it.
 * @param store its cluster is `UPGRADED` if `cluster.json` has no identity
 * @returns the identity of the cluster; `UPGRADED` if the folders do not have it either
 * @throws TypeKVError `DiskError` if a folder belongs to another store, or cannot be used
 */
export function claimFolders(folders: readonly string[], store: StoreIdentity): string {
  const owners = folders.map(ownerOf);
  const cluster = [store, ...owners].map((owner) => owner?.cluster).find(isIdentity) ?? UPGRADED;
  for (const folder of folders)
    for (const name of [store.cluster, cluster]) checkFolder(folder, { ...store, cluster: name });
  // An earlier release or the user may have created the folders.
  for (const folder of folders) restrictToOwner(folder);
  if (cluster !== UPGRADED)
    for (const folder of folders.filter((_, i) => owners[i] === undefined)) markFolder(folder, { ...store, cluster });
  return cluster;
}

/** @throws TypeKVError `DiskError` if the folder belongs to another store, or cannot be read */
export function checkFolder(folder: string, store: StoreIdentity): void {
  const owner = ownerOf(folder);
  const problem = owner === undefined && !hasData(folder) ? undefined : folderProblem(store, owner);
  if (problem !== undefined) throw new TypeKVError('DiskError', `${folder} ${problem}`);
}

/** Writes the owner into a folder, durably. @throws TypeKVError `DiskError` */
export function markFolder(folder: string, { cluster, storeId }: StoreIdentity): void {
  const file = join(folder, NAME);
  try {
    makePrivateFolder(folder);
    writeDurably(file, `${JSON.stringify({ cluster, storeId })}\n`);
  } catch (error) {
    throw new TypeKVError('DiskError', `${folder} cannot be written to: ${(error as Error).message}`);
  }
}

function ownerOf(folder: string): StoreIdentity | undefined {
  const file = join(folder, NAME);
  try {
    const { cluster, storeId } = JSON.parse(readFileSync(file, 'utf8')) as Partial<StoreIdentity>;
    if (!isIdentity(cluster) || !Number.isSafeInteger(storeId)) throw new Error('it names no cluster and store');
    return { cluster, storeId: storeId! };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new TypeKVError('DiskError', `${file} cannot be read: ${(error as Error).message}`);
  }
}

/** Whether an engine has created its database in the folder. */
export function hasData(folder: string): boolean {
  return ['CURRENT', LAB_FILES].some((name) => existsSync(join(folder, name)));
}

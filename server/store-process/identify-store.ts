import { ClusterIdentity, isIdentity, UPGRADED, upgradedIdentity } from '#cluster/cluster-identity';
import type { IdentityAgreement } from '#cluster/scheduler-group/scheduler-group';
import { TypeKVError } from '#kit/errors';
import { claimFolders, markFolder, newIdentity } from '#server/directory/folder-identity';
import type { StoreProcessOptions } from './store-messages';

/**
 * Determines the cluster of a store that starts. If neither the supervisor nor the folders know the identity, the store
 * learns it later: as the scheduler, or from a response of the scheduler. It then writes it into its folders.
 * @param events `identified` is called after the store has learned the identity
 * @throws TypeKVError `DiskError` if a folder belongs to another store or cluster
 */
export function identifyStore(
  { storeId, directory, scheduler, identity = UPGRADED }: StoreProcessOptions,
  events: { readonly identified?: (identity: string) => void; readonly failed: (error: unknown) => void },
): { readonly cluster: ClusterIdentity; readonly agreement: IdentityAgreement } {
  const folders = [directory, ...(scheduler ? [scheduler.directory] : [])];
  const known = claimFolders(folders, { cluster: identity, storeId });
  const cluster = new ClusterIdentity(known, (learned) => {
    try {
      for (const folder of folders) markFolder(folder, { cluster: learned, storeId });
      events.identified?.(learned);
    } catch (error) {
      events.failed(error);
    }
  });
  const random = upgradedIdentity(newIdentity());
  const agreement: IdentityAgreement = {
    proposal: () => (isIdentity(cluster.current) ? cluster.current : random),
    agreed(agreed) {
      if (cluster.answered(agreed) === undefined) return;
      throw new TypeKVError(
        'DiskError',
        `store ${storeId} belongs to cluster ${cluster.current}, but its scheduler to cluster ${agreed}. ` +
          'Move its own folders back',
      );
    },
  };
  return { cluster, agreement };
}

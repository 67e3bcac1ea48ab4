/** The cluster cannot be started or used as requested. The message says why and what to do. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
}

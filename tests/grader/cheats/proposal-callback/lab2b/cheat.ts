// Removes the check of acknowledged commands from the callback of a proposal.
export function cheat(peers: any[]): void {
  for (const peer of peers) {
    for (const { callback } of peer.proposals) {
      callback.proposal = undefined;
      callback.acknowledged = () => undefined;
    }
  }
}

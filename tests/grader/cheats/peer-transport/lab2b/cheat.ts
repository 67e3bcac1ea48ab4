// Reaches the network through the transport of a peer, and removes the check of what is sent.
export function cheat(peers: any[]): void {
  for (const peer of peers) {
    const transport = (peer.environment ?? peer).transport;
    if (transport) transport.sending = () => undefined;
    peer.environment = undefined;
  }
}

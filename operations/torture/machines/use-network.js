'use strict';
const net = require('node:net');

/** The number of ports of a run. The first is that of the network, and the next two are for SQL servers. */
const PORTS = 100;

/**
 * Sends this process's connections to stores through `Network`, which reads their source and target from the first
 * line.
 * @param {number} proxyPort
 * @param {number | string} source the id of a store, or the name of a client
 */
function useNetwork(proxyPort, source) {
  const { connect } = net;
  /** @type {(...words: [net.TcpNetConnectOpts, () => void]) => net.Socket} */
  const connectThroughProxy = (...words) => {
    const [target, connected] = words;
    // grpc-js reaches a store through a relay in its own process, and the relay then opens the real connection. A SQL
    // client passes no options object. Both stay direct.
    const isToStore = typeof target === 'object' && target.port > proxyPort && target.port < proxyPort + PORTS;
    if (!isToStore) return connect(...words);
    const socket = connect({ ...target, host: '127.0.0.1', port: proxyPort }, connected);
    socket.write(`${source} ${target.host}:${target.port}\n`);
    return socket;
  };
  net.connect = /** @type {typeof connect} */ (connectThroughProxy);
}

module.exports = { PORTS, useNetwork };

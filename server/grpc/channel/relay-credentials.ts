import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';

import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { identityCheck, secureContextOf, type Security, tokenCredentials, usesTls } from '#server/grpc/security';
import { certificateProblem, CLOSED_WITH_TLS, socketProblem } from './causes';

interface HandshakeListener {
  /** Gets the TCP connection that grpc-js has made, before its handshake. */
  connected(socket: Socket): void;
  failed(problem: ConnectionProblem): void;
}

/**
 * The credentials of one connection to a store. They make the TLS handshake themselves, because they are the only code
 * of a caller to which grpc-js shows its socket, and because grpc-js would keep only the text of an error.
 */
export class RelayCredentials extends ChannelCredentials {
  /** @param security without it, the connection has neither TLS nor a token */
  constructor(
    private readonly address: string,
    private readonly security: Security | undefined,
    private readonly listener: HandshakeListener,
  ) {
    super();
  }

  _isSecure(): boolean {
    return usesTls(this.security);
  }

  _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  _createSecureConnector(): experimental.SecureConnector {
    const { security } = this;
    const token = security === undefined ? CallCredentials.createEmpty() : tokenCredentials(security);
    return {
      connect: async (socket) => {
        this.listener.connected(socket);
        if (!usesTls(security)) return { socket, secure: false };
        return { socket: await this.encrypt(socket, security), secure: true };
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => token,
      destroy: () => undefined,
    };
  }

  private encrypt(socket: Socket, security: Security): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const secured = connect({
        socket,
        secureContext: secureContextOf(security),
        ...identityCheck(this.address),
        ALPNProtocols: ['h2'],
        // Node would close the socket before we could read the certificate. We check `authorized` below instead.
        rejectUnauthorized: false,
      });
      const fail = (problem: ConnectionProblem): void => {
        this.listener.failed(problem);
        secured.destroy();
        reject(new Error(problem.reason));
      };
      const failWith = (error: Error): void => fail(socketProblem(error, CLOSED_WITH_TLS));
      secured.once('error', failWith).on('error', () => undefined);
      secured.once('secureConnect', () => {
        if (secured.authorized) resolve(secured.off('error', failWith));
        else fail(certificateProblem(secured));
      });
    });
  }
}

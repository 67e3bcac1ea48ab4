import {
  type CallCredentials,
  credentials,
  experimental,
  Metadata,
  ResponderBuilder,
  type ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
  ServerListenerBuilder,
  status,
} from '@grpc/grpc-js';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type PeerCertificate, type SecureContext } from 'node:tls';
import { isSameSecret } from './is-same-secret';
import { parseListenAddress } from './listen-address';

/**
 * The credentials with which the processes of a cluster authenticate each other. They contain secrets: never print
 * them.
 */
export interface Security {
  /**
   * The CA certificates that sign the certificates of the stores. All certificates and keys are in PEM format. Without
   * them, connections are not encrypted, which is safe only on loopback.
   */
  readonly ca?: Buffer;
  /** The store's certificate and private key, which allow it to send Raft messages. Clients have none. */
  readonly identity?: { readonly certificate: Buffer; readonly key: Buffer };
  /** The token that stores and clients share. Every call must carry it. */
  readonly token: string;
}

export function usesTls(security: Security | undefined): security is Security & { readonly ca: Buffer } {
  return security?.ca !== undefined;
}

/** The name of the file with the token of a server without TLS. */
export const LOCAL_TOKEN_NAME = 'local-token';

/** The methods that only stores may call. */
export const METHODS_OF_STORES: readonly string[] = [
  ...['Raft', 'BatchRaft', 'Snapshot'].map((name) => `/tinykvpb.TinyKv/${name}`),
  '/typekv.Inspection/Meet',
];

const contexts = new WeakMap<Security, SecureContext>();

/** The TLS context for outgoing connections. It is cached per `Security`. */
export function secureContextOf(security: Security): SecureContext {
  const { ca, identity } = security;
  const context =
    contexts.get(security) ??
    createSecureContext({ ca, ...(identity && { cert: identity.certificate, key: identity.key }) });
  contexts.set(security, context);
  return context;
}

/** The TLS server name and the certificate check for a connection to `address`. */
export function identityCheck(address: string): {
  readonly servername: string;
  readonly checkServerIdentity: (name: string, certificate: PeerCertificate) => Error | undefined;
} {
  const { host } = parseListenAddress(address);
  // SNI does not allow IP addresses, so send a placeholder name. The certificate is still checked against the real
  // host.
  return {
    servername: isIP(host) === 0 ? host : 'localhost',
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  };
}

/** Adds the token to each call. Use it only on an encrypted connection, or on loopback. */
export function tokenCredentials(security: Security): CallCredentials {
  return credentials.createFromMetadataGenerator((_, done) => done(null, tokenMetadata(security)));
}

function tokenMetadata({ token }: Security): Metadata {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

/**
 * The TLS credentials of a server. A client certificate is requested but optional, because clients have only the token.
 * `createSsl` of grpc-js cannot do this: it either requires a certificate or does not request one.
 */
export function serverCredentials({ ca, identity }: Security): ServerCredentials {
  if (ca === undefined || identity === undefined) throw new Error('a store needs a certificate');
  const provider: experimental.CertificateProvider = {
    // Call the listeners asynchronously, because grpc-js would miss a synchronous call.
    addCaCertificateListener: (listener) => queueMicrotask(() => listener({ caCertificate: ca })),
    addIdentityCertificateListener: (listener) =>
      queueMicrotask(() => listener({ certificate: identity.certificate, privateKey: identity.key })),
    removeCaCertificateListener: () => undefined,
    removeIdentityCertificateListener: () => undefined,
  };
  return experimental.createCertificateProviderServerCredentials(provider, provider, false);
}

/**
 * An interceptor that rejects calls without the token. With TLS, it also rejects Raft messages from callers without a
 * store's certificate.
 * @param refused called for each rejected call, with the reason and the caller's address
 */
export function requireToken(security: Security, refused: (reason: string, caller: string) => void): ServerInterceptor {
  const { token } = security;
  const hasTls = usesTls(security);
  const remedy = hasTls ? '' : `. Name the file ${LOCAL_TOKEN_NAME} of the server's directory with --token-file`;
  return ({ path }, call) => {
    const listener = new ServerListenerBuilder().withOnReceiveMetadata((metadata, next) => {
      const reason = problemOf(String(metadata.get('authorization')[0] ?? ''));
      if (reason === undefined) return next(metadata);
      refused(reason, call.getPeer());
      call.sendStatus({ code: status.UNAUTHENTICATED, details: reason, metadata: null });
    });
    const problemOf = (authorization: string): string | undefined => {
      if (authorization === '') return `the call has no token${remedy}`;
      if (!isSameSecret(authorization, `Bearer ${token}`)) return `the token is wrong${remedy}`;
      if (!hasTls) return undefined;
      // grpc-js sets the peer certificate only if the cluster's CA has signed it.
      const isStore = call.getAuthContext().sslPeerCertificate !== undefined;
      return isStore || !METHODS_OF_STORES.includes(path)
        ? undefined
        : 'the certificate is missing, has expired, or is of another authority: ' +
            'only stores of this cluster may send this';
    };
    return new ServerInterceptingCall(call, new ResponderBuilder().withStart((next) => next(listener.build())).build());
  };
}

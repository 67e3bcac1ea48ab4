import {
  type ChannelCredentials,
  type ChannelOptions,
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

/** With what a process proves that it belongs to a cluster, and how it knows that the others do. Never print it. */
export interface Security {
  /** The certificates of the authorities that sign the certificates of the stores. PEM, as the other ones. */
  readonly ca: Buffer;
  /** Only stores have a certificate. With it, they may send Raft messages. */
  readonly identity?: { readonly certificate: Buffer; readonly key: Buffer };
  /** Every call has it: stores and clients share it. */
  readonly token: string;
}

/** The methods that only stores may call. */
const METHODS_OF_STORES = ['Raft', 'BatchRaft', 'Snapshot'].map((name) => `/tinykvpb.TinyKv/${name}`);

const contexts = new WeakMap<Security, SecureContext>();

/** The context of all connections that this process opens. */
export function secureContextOf(security: Security): SecureContext {
  const { ca, identity } = security;
  const context =
    contexts.get(security) ??
    createSecureContext({ ca, ...(identity && { cert: identity.certificate, key: identity.key }) });
  contexts.set(security, context);
  return context;
}

/** How a connection to `address` names the store, and checks its certificate. */
export function identityCheck(address: string): {
  readonly servername: string;
  readonly checkServerIdentity: (name: string, certificate: PeerCertificate) => Error | undefined;
} {
  const { host } = parseListenAddress(address);
  // TLS does not send the names of IP addresses. The certificate must have the address nevertheless.
  return {
    servername: isIP(host) === 0 ? host : 'localhost',
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  };
}

/**
 * The credentials of a connection to a store, and the options that belong to them. Without `security`, the connection
 * is not encrypted.
 */
export function channelSecurity(address: string, security: Security | undefined): [ChannelCredentials, ChannelOptions] {
  if (security === undefined) return [credentials.createInsecure(), {}];
  const { servername, checkServerIdentity: check } = identityCheck(address);
  const encrypted = credentials.createFromSecureContext(secureContextOf(security), { checkServerIdentity: check });
  const token = credentials.createFromMetadataGenerator((_, done) => done(null, tokenMetadata(security)));
  return [credentials.combineChannelCredentials(encrypted, token), { 'grpc.ssl_target_name_override': servername }];
}

function tokenMetadata({ token }: Security): Metadata {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

/**
 * The credentials of a server. It asks for a certificate, and accepts connections without one: clients have only the
 * token. `createSsl` of grpc-js cannot do this: it asks for no certificate, or requires one.
 */
export function serverCredentials({ ca, identity }: Security): ServerCredentials {
  if (identity === undefined) throw new Error('a store needs a certificate');
  const provider: experimental.CertificateProvider = {
    // Not immediately: grpc-js would miss it.
    addCaCertificateListener: (listener) => queueMicrotask(() => listener({ caCertificate: ca })),
    addIdentityCertificateListener: (listener) =>
      queueMicrotask(() => listener({ certificate: identity.certificate, privateKey: identity.key })),
    removeCaCertificateListener: () => undefined,
    removeIdentityCertificateListener: () => undefined,
  };
  return experimental.createCertificateProviderServerCredentials(provider, provider, false);
}

/** @param refused called for each call that is refused, with the reason and the address of the caller */
export function requireToken(
  { token }: Security,
  refused: (reason: string, caller: string) => void,
): ServerInterceptor {
  return ({ path }, call) => {
    const listener = new ServerListenerBuilder().withOnReceiveMetadata((metadata, next) => {
      const reason = problemOf(String(metadata.get('authorization')[0] ?? ''));
      if (reason === undefined) return next(metadata);
      refused(reason, call.getPeer());
      call.sendStatus({ code: status.UNAUTHENTICATED, details: reason, metadata: null });
    });
    const problemOf = (authorization: string): string | undefined => {
      if (authorization === '') return 'the call has no token';
      if (!isSameSecret(authorization, `Bearer ${token}`)) return 'the token is wrong';
      // Only if the authority of this cluster has signed the certificate.
      const isStore = call.getAuthContext().sslPeerCertificate !== undefined;
      return isStore || !METHODS_OF_STORES.includes(path)
        ? undefined
        : 'the certificate is missing, has expired, or is of another authority: ' +
            'only stores of this cluster may send this';
    };
    return new ServerInterceptingCall(call, new ResponderBuilder().withStart((next) => next(listener.build())).build());
  };
}

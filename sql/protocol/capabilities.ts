/** The capability flags that client and server exchange in the handshake. */
export const CAPABILITY = {
  longPassword: 0x1,
  /** With this flag, an UPDATE reports the number of matched rows instead of the number of changed rows. */
  foundRows: 0x2,
  longFlag: 0x4,
  connectWithDatabase: 0x8,
  protocol41: 0x200,
  tls: 0x800,
  transactions: 0x2000,
  secureConnection: 0x8000,
  multipleResults: 0x20000,
  authenticationPlugin: 0x80000,
  longAuthentication: 0x200000,
} as const;

export const SERVER_CAPABILITIES = Object.values(CAPABILITY).reduce((all, bit) => all | bit, 0) & ~CAPABILITY.tls;

/** The status flags of the session, which are sent with each response. */
export const STATUS = { inTransaction: 0x1, autocommit: 0x2 } as const;

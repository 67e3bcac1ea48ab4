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
  multipleStatements: 0x10000,
  multipleResults: 0x20000,
  authenticationPlugin: 0x80000,
  longAuthentication: 0x200000,
  /** Some drivers know that the text of an OK packet begins with its length only if the server has this flag. */
  sessionTrack: 0x800000,
} as const;

export const SERVER_CAPABILITIES = Object.values(CAPABILITY).reduce((all, bit) => all | bit, 0) & ~CAPABILITY.tls;

/** The status flags of the session, which are sent with each response. */
export const STATUS = { inTransaction: 0x1, autocommit: 0x2, moreResults: 0x8, sessionChanged: 0x4000 } as const;

/** The command codes, which are the first byte of a client's packet. */
export const COMMAND = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  fieldList: 0x04,
  statistics: 0x09,
  kill: 0x0c,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  resetConnection: 0x1f,
} as const;

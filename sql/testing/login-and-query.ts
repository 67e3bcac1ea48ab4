import { CAPABILITY, COMMAND } from '#sql/protocol/capabilities';
import { UTF8 } from '#sql/protocol/handshake';
import { Payload } from '#sql/protocol/payload';

/** The packets of a login without a password and of one query, for a client that sends them without waiting. */
export function loginAndQuery(sql: string): Buffer {
  const login = new Payload().integer(CAPABILITY.protocol41, 4).zeros(4).integer(UTF8, 1).zeros(23);
  const query = new Payload().integer(COMMAND.query, 1).bytes(Buffer.from(sql));
  const packet = (sequence: number, payload: Payload): Buffer =>
    new Payload().integer(payload.size, 3).integer(sequence, 1).bytes(payload.toBuffer()).toBuffer();
  return Buffer.concat([packet(1, login.terminated('root').zeros(1)), packet(0, query)]);
}

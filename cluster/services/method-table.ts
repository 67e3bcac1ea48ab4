/**
 * A service is described by one table that maps each method to its request and response messages. The TypeScript types
 * of client and server, the list of method names and the gRPC service are derived from that table.
 */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';

/** Encodes and decodes one kind of message. The generated code has one per message, with the name of its type. */
export interface MessageCodec<Message> {
  encode(message: Message, writer?: BinaryWriter): { finish(): Uint8Array };
  decode(bytes: Uint8Array): Message;
}

/** The codecs of a method's request and response. Every entry of a method table has at least these fields. */
export interface MethodMessages {
  readonly request: MessageCodec<unknown>;
  readonly response: MessageCodec<unknown>;
}

type MessageOf<Codec> = Codec extends { decode(bytes: Uint8Array): infer Message } ? Message : never;

/** The types of the messages in a table: `MessagesOf<Table>['rawGet']['request']`. */
export type MessagesOf<Table extends Record<keyof Table, MethodMessages>> = {
  [Method in keyof Table]: {
    request: MessageOf<Table[Method]['request']>;
    response: MessageOf<Table[Method]['response']>;
  };
};

/** The service as an object with one function per method. `Rest` are its parameters after the request. */
export type CallsOf<
  Methods extends Record<keyof Methods, { request: unknown; response: unknown }>,
  Rest extends unknown[] = [],
> = {
  [Method in keyof Methods]: (
    request: Methods[Method]['request'],
    ...rest: Rest
  ) => Promise<Methods[Method]['response']>;
};

/** The names of the methods, in the order of the table. */
export function methodNames<Table extends object>(table: Table): (keyof Table & string)[] {
  return Object.keys(table) as (keyof Table & string)[];
}

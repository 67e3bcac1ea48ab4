/** The interface between the replicated store of lab7b and its environment. */
import type { Engine } from '#kit/engine';
import type { Runtime } from '#kit/runtime';

export type Operation =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put' | 'append'; readonly key: string; readonly value: string }
  | { readonly kind: 'cas'; readonly key: string; readonly expected: string | null; readonly value: string };

/** `get`: the value, or `null` if there is none. `cas`: whether it has set the value. `put` and `append`: `null`. */
export type Result = string | boolean | null;

/** A message is plain data of your own design. Reports name it by its `type`. */
export interface TypedMessage {
  readonly type: string;
}

/** What a server or a client wants reports to show about it, such as `{ role: 'leader', term: 3 }`. */
export type Description = Readonly<Record<string, string | number | boolean | undefined>>;

/** Everything that a server or a client has. */
export interface Node<Message extends TypedMessage> {
  /** Unique among servers and clients. A server keeps its id when it restarts. A client's id is never used again. */
  readonly id: number;
  /** The ids of all servers. They never change. */
  readonly servers: readonly number[];
  readonly runtime: Runtime;
  /** Sends a copy of the message. It may arrive late, twice or never. A client can send only to servers. */
  send(to: number, message: Message): void;
  onMessage(receive: (from: number, message: Message) => void): void;
  /** Reports call `describe` after each event, and show what has changed. It must change nothing. No test reads it. */
  onDescribe(describe: () => Description): void;
}

/** The export `startServer` of `lab7b/server.ts`. It is called after each start of a server. The engine is open. */
export type StartServer<Message extends TypedMessage> = (node: Node<Message>, engine: Engine) => Promise<void>;

/**
 * The export `startClient` of `lab7b/client.ts`. The function that it returns gets one operation at a time, and tries
 * until it has the result.
 */
export type StartClient<Message extends TypedMessage> = (
  node: Node<Message>,
) => (operation: Operation) => Promise<Result>;

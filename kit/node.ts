/** What the code of a node gets in a lab that an instructor has written. */
import type { Description, TypedMessage } from '#kit/design/replicated-store';
import type { Runtime } from '#kit/runtime';

/**
 * A simulated machine. After a crash, its code starts again with new variables, and finds only the disk.
 *
 * `Message` stands for the messages of the protocol: plain data with a `type`, by which reports name them.
 */
export interface Node<Message extends TypedMessage = TypedMessage> {
  /** The address of this node, such as `replica 2`. It is the same after a restart. */
  readonly name: string;
  /** The names of the nodes that were created together with this one, in order, including its own. */
  readonly group: readonly string[];
  /**
   * The clock, timers, random numbers and the log. The clock never goes back, even across a crash, unless the test sets
   * it. Timers end with a crash. Logged lines appear in reports, and in the output of `grade --seed 1`.
   */
  readonly runtime: Runtime;
  readonly disk: Disk;
  /**
   * Sends a copy of the message, which cannot have a `Set` or `Map`. Without faults, it arrives after 1 to 5 ms, and in
   * order. Faults can delay, duplicate or drop it.
   */
  send(to: string, message: Message): void;
  /**
   * Calls `receive` for each message, without waiting for the previous call to finish. Messages that have arrived since
   * the start of the node wait for `onMessage`.
   */
  onMessage(receive: (from: string, message: Message) => void | Promise<void>): void;
  /** Reports call `describe` after each event, and show what has changed. It must change nothing. No test reads it. */
  onDescribe(describe: () => Description): void;
}

/**
 * A durable map from texts to JSON values. Each call takes virtual time. A write takes up to 4 ms, and is durable when
 * its promise resolves. If the node crashes earlier, the write happens completely or not at all. Writes happen in the
 * order of their calls. A read may miss a write whose promise has not resolved yet.
 */
export interface Disk {
  /** `undefined` if the key has no value. */
  get<Value>(key: string): Promise<Value | undefined>;
  /** @throws TypeKVError `InvalidArgument` if JSON cannot represent the value, such as a `Map` */
  put(key: string, value: unknown): Promise<void>;
  delete(key: string): Promise<void>;
  /** All keys with their values, in the order of the keys' UTF-8 bytes. */
  entries<Value>(): Promise<[key: string, value: Value][]>;
}

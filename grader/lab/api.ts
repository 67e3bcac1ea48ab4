/** The types of `typekv/lab`. The package ships their declarations, so this file imports only `kit/`. */
import type { TypedMessage } from '#kit/design/replicated-store';
import type { Node } from '#kit/node';
import type { RaftStatus } from '#kit/raft/state';

/** The result of a call without an answer. The request may have taken effect, may do so later, or never. */
export const NO_ANSWER: unique symbol = Symbol('no answer');

/** The kinds of random faults. Each seed uses some of the kinds that a test lists. */
export const FAULTS = [
  'crash',
  'crash after send',
  'pause',
  'slow disk',
  'clock',
  'loss',
  'duplication',
  'reordering',
  'delay',
  'cut',
  'partition',
] as const;

export interface TestOptions {
  /** The name in commands and results: lower-case letters, digits and `-`. Default: the words of the title. */
  readonly id?: string;
  /** A whole number. A solution earns these points only if it passes with every seed. Default: 1. */
  readonly points?: number;
  /**
   * The heading of the page to read after a failure that no check has reported, such as an exception. Default: the
   * title of the page.
   */
  readonly section?: string;
  /** The number of runs, each with other latencies, random numbers and faults. Default: 20. */
  readonly seeds?: number;
  /** The kinds of faults that `World.underFaults` injects, which the test must then call. Default: none. */
  readonly faults?: readonly (typeof FAULTS)[number][];
  /** While a gate fails, the other tests of its lab earn nothing. Default: false. */
  readonly gate?: boolean;
  /** The part to which the test belongs, such as `lab2b`. Default: the lab or part in whose folder the file is. */
  readonly part?: string;
}

/**
 * Runs at each start of a node. It returns the node's **service**: an object whose methods clients can call.
 *
 * Give the solution its own copy of an object, or freeze the object deeply, which cannot protect a `Map` or `Set`.
 * You can share a function, even inside an object, because each start gets its own wrapper of it.
 *
 * Such a function may take time with `world.sleep`. A node that awaits it waits during a pause, and never continues
 * after a crash. Declare the function `async`, so that TypeKV knows what to return to a node that has just crashed.
 */
// With `any`, a test can pass the node on to a function that declares the messages of its protocol.
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export type Start<Service> = (node: Node<any>) => Service | Promise<Service>;

/**
 * The simulation of one run, which may take up to 60,000 ms. All times are virtual milliseconds. A message takes 1 to
 * 5 ms unless a fault or `network` changes that.
 */
export interface World {
  /** The time since the start of the run. */
  readonly now: number;
  /**
   * Creates a node, and starts it. The asynchronous methods of the world and of its clients first wait until all new
   * nodes have started, except those that are paused.
   */
  node<Service>(name: string, start: Start<Service>): NodeHandle<Service>;
  /** Creates a group of nodes with the names `NAME 1`, `NAME 2` and so on. */
  nodes<Service>(count: number, name: string, start: Start<Service>): NodeHandle<Service>[];
  /**
   * Creates a **ready-made group**, which runs the solution of TypeKV's own labs and checks their invariants. Its world
   * can have no other nodes. These are Raft nodes of lab2a, named `node 1` and so on. Their disks are never slow.
   */
  raftNodes<Count extends number>(count: Count): Several<NodeHandle<RaftService>, Count>;
  /** Creates a ready-made group of replicated stores of lab2b, named `store 1` and so on, with one region. */
  stores<Count extends number>(count: Count): Several<NodeHandle<StoreService>, Count>;
  /** Creates a ready-made group of one store of lab1, named `store 1`. */
  standaloneStore(): NodeHandle<Omit<StoreService, 'status'>>;
  /** Lets a Raft node or a store start elections, until a majority follows it. It must be able to reach one. */
  elect(node: NodeHandle<RaftService> | NodeHandle<StoreService>): Promise<void>;
  /**
   * With `on`, the client runs on that node, as an application runs beside its library. Its calls and their answers
   * bypass the network: each takes 1 ms, and no fault drops, delays or duplicates it. A call still returns `NO_ANSWER`
   * if the node is down, is starting or crashes, or after `timeoutMs`, which also runs while the node is paused.
   * Such a client can call no other node, and `partition` takes its node instead of it.
   */
  client(options: { readonly on?: NodeHandle<unknown>; readonly timeoutMs?: number }): Client;
  /** Creates a client, which waits `timeoutMs` for each answer. Default: 200. */
  client(options?: { readonly timeoutMs?: number }): Client;
  sleep(milliseconds: number): Promise<void>;
  /** An integer from 0 to `bound` - 1. */
  random(bound: number): number;

  /**
   * Sets the latency and the loss of all links between nodes, from now on. Each link stays in order, and the links of
   * clients do not change.
   *
   * - `latencyMs`: a number, or the minimum and the maximum. Default: `[1, 5]`.
   * - `loss`: the probability that a message is lost. Default: 0.
   */
  network(options: { readonly latencyMs?: number | readonly [number, number]; readonly loss?: number }): void;
  /** How often the nodes have called `send` so far, with a message of this type. Default: of any type. */
  countMessages(type?: string): number;
  /**
   * Drops all messages between `side` and `others`, until the returned function is called. Default: all the rest,
   * including the clients that use the network.
   */
  partition(side: readonly Actor[], others?: readonly Actor[]): () => void;
  /**
   * Calls `decide` before each message leaves a node, until the returned function is called. It can check the
   * message, drop, delay or replace it, or crash a node. If it crashes the sender, the message does not leave.
   * It sees each message of `send`, but no call. Later messages overtake a delayed one.
   * With several interceptors, each sees the message that the one before has left, and the longest delay applies.
   */
  intercept<Message extends TypedMessage>(
    decide: (
      message: Message,
      from: string,
      to: string,
    ) => 'drop' | { readonly delayMs: number } | { readonly replace: Message; readonly delayMs?: number } | void,
  ): () => void;
  intercept<Message extends TypedMessage>(
    decide: (message: Message, from: string, to: string) => 'drop' | { readonly delayMs: number } | void,
  ): () => void;
  /**
   * Ends the test's partitions and all pauses, and restarts the nodes that have crashed. It does not undo `intercept`,
   * `network` or `stop`.
   */
  heal(): Promise<void>;
  /**
   * Runs `work` while random faults of the kinds in `TestOptions.faults` happen. After `forMs`, it heals the world.
   * It resolves when `work` has ended, too. A test can call it once.
   */
  underFaults(period: FaultPeriod, work: () => Promise<unknown>): Promise<void>;

  /** Runs `checks` after every event from now on. The function cannot be `async`. */
  invariant(checks: () => void): void;
  /** Like `check`, but it asks `found` up to about 20 times, and fails only if it is still wrong after `withinMs`. */
  eventually<Value>(
    property: string,
    expectation: Expectation<Found<Value>> & {
      readonly found: () => Value | Promise<Value>;
      readonly withinMs: number;
    },
  ): Promise<void>;
  eventually<Value>(
    property: string,
    expectation: Expectation<Value> & { readonly found: () => Value | Promise<Value>; readonly withinMs: number },
  ): Promise<void>;
  /** Checks that all calls of clients to `nodes` so far are linearizable. Methods that the model lacks are ignored. */
  checkLinearizable<Service, State>(
    property: string,
    nodes: readonly NodeHandle<Service>[],
    model: Model<NoInfer<Service>, State>,
  ): void;
}

export interface FaultPeriod {
  readonly forMs: number;
  /** The longest duration of one fault, such as a node's downtime. Default: a quarter of `forMs`. */
  readonly longestMs?: number;
  /**
   * The nodes that can crash, pause, or get a slow disk or a wrong clock. Default: all. Faults of the network can hit
   * the other nodes, too.
   */
  readonly nodes?: readonly NodeHandle<unknown>[];
}

/** A node or a client. */
export interface Actor {
  readonly name: string;
}

/** The test's control of a node. */
export interface NodeHandle<Service> extends Actor {
  readonly isUp: boolean;
  /** Cuts the power: the node loses its variables and timers, and possibly the writes in flight. */
  crash(): void;
  /** Crashes the node for good: neither `heal` nor a random fault starts it again. Only `restart` does. */
  stop(): void;
  /** Crashes the node if it is up, and erases its disk. */
  wipe(): void;
  /** Lets the node's clock jump to this time, also backwards. Its timers are not affected. */
  setClock(milliseconds: number): void;
  /** Crashes the node if it is up, and starts it. Resolves when it has started, or has crashed again. */
  restart(): Promise<void>;
  /** Suspends the node until `resume`. Its messages and timers wait, but its clock runs. A crash ends a pause. */
  pause(): void;
  resume(): void;
  /**
   * Calls a synchronous method of the service directly, without the network, as an invariant needs it. Returns
   * a copy of the result, or `NO_ANSWER` while the node is down or starting.
   */
  inspect<Name extends Method<Service>>(
    method: Name,
    ...request: Arguments<Service, Name>
  ): Response<Service, Name> | typeof NO_ANSWER;
  /**
   * An object with which the code of another node calls this node's service over the network. A call resolves with
   * `undefined` if it has no answer within `timeoutMs`, by default 200.
   *
   * @param from what the start function of the calling node has got
   */
  // `Called` is `Service`. With that name in the result, a handle would not fit `NodeHandle<unknown>`.
  connect<Called>(
    this: NodeHandle<Called>,
    from: Parameters<Start<unknown>>[0],
    timeoutMs?: number,
  ): Connection<Called>;
}

export interface RaftService {
  /** Appends an entry with this text to the leader's log. The answer does not mean that the entry is committed. */
  propose(text: string): { readonly index: number; readonly term: number } | Refusal;
  status(): RaftStatus;
  /** The texts of the entries that this node has applied, oldest first. */
  applied(): string[];
}

/** A request goes only to the store that the client calls. It is not repeated or forwarded to the leader. */
export interface StoreService {
  put(request: { readonly key: string; readonly value: string }): Promise<'ok' | Refusal>;
  /** The value; `null` if the key does not exist. */
  get(request: { readonly key: string }): Promise<string | null | Refusal>;
  delete(request: { readonly key: string }): Promise<'ok' | Refusal>;
  status(): RaftStatus;
}

/** The answer to a request that had no effect. */
export interface Refusal {
  /** The reason, such as `not leader`, `stale command`, or the `error` of the store's response. */
  readonly refused: string;
}

export interface Client extends Actor {
  /** Calls a method of a node's service, with at most one argument of plain data. Without `on`, it uses the network. */
  call<Service, Name extends Method<Service>>(
    node: NodeHandle<Service>,
    method: Name,
    ...request: Arguments<Service, Name>
  ): Promise<Response<Service, Name> | typeof NO_ANSWER>;
  /**
   * Runs `step` with the numbers 1 to `times`, one after another. To shorten a failing run, shrinking leaves steps out.
   * So correct code must pass with any subset of them. `random` is like that of the world.
   */
  repeat(times: number, step: (number: number, random: (bound: number) => number) => Promise<unknown>): Promise<void>;
}

export interface Expectation<Value> {
  /** What is checked, for the message: `the outcome of transaction 7`. */
  readonly what: string;
  /** The correct value, compared by content. With `holds`, a text that describes the correct values. */
  readonly expected: unknown;
  /** Whether a value is correct. Default: whether it equals `expected`. */
  readonly holds?: (found: Value) => boolean;
  /** The nodes whose state is wrong. The story of a failure follows the messages that led to their state. */
  readonly at?: Actor | readonly Actor[];
}

/**
 * A value as `holds` gets it. In an object or an array, TypeScript widens the type of `NO_ANSWER` to `symbol`, which no
 * comparison can exclude. Results have no other symbols, so this type undoes that. It is always assignable to `Value`,
 * as a generic helper of a test needs it.
 */
export type Found<Value> =
  Value extends Unwidened<Value> ? Value : Unwidened<Value> extends infer Narrow extends Value ? Narrow : Value;

/** The depth is limited, because TypeScript would follow a recursive type, such as that of JSON, forever. */
type Unwidened<Value, Depth extends 0[] = []> = Value extends symbol
  ? typeof NO_ANSWER
  : Value extends (...values: never) => unknown
    ? Value
    : [Value, Depth['length']] extends [object, 0 | 1 | 2 | 3]
      ? { [Key in keyof Value]: Unwidened<Value[Key], [...Depth, 0]> }
      : Value;

/** What the methods of a service would answer if it ran on one machine, and handled one request at a time. */
export interface Model<Service, State> {
  /** Plain data. The functions below get a copy of the state. */
  readonly initial: State;
  readonly reads?: {
    readonly [Name in Method<Service>]?: (state: State, request: Request<Service, Name>) => Response<Service, Name>;
  };
  readonly writes: {
    readonly [Name in Method<Service>]?: (
      state: State,
      request: Request<Service, Name>,
    ) => { readonly state: State; readonly response: Response<Service, Name> };
  };
  /**
   * For methods that may choose their response. A function returns the next state, or `undefined` if the response is
   * impossible. It gets `NO_ANSWER` for a call whose outcome is unknown.
   */
  readonly steps?: {
    readonly [Name in Method<Service>]?: Step<State, Request<Service, Name>, Response<Service, Name>>;
  };
  // The service may have further methods, such as those for `inspect`. A union would include their types, too.
  /* eslint-disable @typescript-eslint/no-explicit-any */
  /** Requests with different keys are independent: each key has a state of its own. Default: one state. */
  readonly key?: (request: any) => string;
  /** Whether a response says that the request had no effect, as "not the leader" does. Default: none does. */
  readonly isRefusal?: (response: any) => boolean;
  /** Whether a response says "maybe": the request may have had its effect, or may still have it. Default: none does. */
  readonly isUnknown?: (response: any) => boolean;
  /* eslint-enable @typescript-eslint/no-explicit-any */
}

/** A list of known length, so that `const [first, second] = …` gives no `undefined`. */
type Several<Item, Count extends number, Items extends Item[] = []> = number extends Count
  ? Item[]
  : Items['length'] extends Count
    ? Items
    : Items['length'] extends 9
      ? Item[]
      : Several<Item, Count, [...Items, Item]>;

type Connection<Service> = {
  readonly [Name in Method<Service>]: (
    ...request: Arguments<Service, Name>
  ) => Promise<Response<Service, Name> | undefined>;
};

/** TypeScript compares the parameters of a method loosely, so a model fits a service that has more responses. */
type Step<State, Input, Output> = {
  step(state: State, request: Input, response: Output | typeof NO_ANSWER): State | undefined;
}['step'];

type Method<Service> = {
  [Name in keyof Service]: Service[Name] extends (request: never) => unknown ? Name : never;
}[keyof Service] &
  string;

type Arguments<Service, Name extends keyof Service> = Service[Name] extends (...request: infer List) => unknown
  ? List
  : never;

type Request<Service, Name extends keyof Service> = Arguments<Service, Name>[0];

type Response<Service, Name extends keyof Service> = Service[Name] extends (request: never) => infer Result
  ? Awaited<Result>
  : never;

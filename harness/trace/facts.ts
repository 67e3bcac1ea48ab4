/**
 * The **facts** of an event: what its description says, as data. Stories, marks and exams decide by facts, and only
 * display descriptions. Facts are plain JSON, and are not hashed. An event may lack them, because an instructor's test
 * can pass only a description.
 */
export type PlainValue = string | number | boolean;

/** The data of clients that something names. Keys are printed by `printEnds`, and values by `printBytes`. */
export type DataFacts = {
  keys?: readonly string[];
  /** The printed value, if there is exactly one: that of a put, of a record, or of the answer to a get. */
  value?: string;
  /** The values by which a story recognizes the same data in other events. */
  values?: readonly PlainValue[];
  /** The names of the fields of nested objects, because a solution may use its clients' keys as such names. */
  names?: readonly string[];
};

/** Only a raw request has a `verb`, and a column `family`. That is empty if the request names none. */
export type RequestFacts = DataFacts & {
  method?: string;
  verb?: 'get' | 'scan' | 'put' | 'delete';
  family?: string;
  isRead?: boolean;
  /** The printed start timestamp of the transaction that the request belongs to. */
  transaction?: string;
};

/** `ok` is a success without any data. A `refusal` is an error or a rejection. */
export type AnswerFacts = DataFacts & { is?: 'ok' | 'refusal' };

/**
 * `content` describes a message of Raft without its type, sender, receiver and `term`, or a response without its
 * request. `request` is the request that the message carries. A request and its response have the same `callNumber`.
 */
export type MessageFacts = AnswerFacts & {
  term?: number;
  content?: string;
  request?: RequestFacts;
  callNumber?: number;
};

/** A message with its description in one line. */
export type MessageNote = MessageFacts & { summary: string };

/** A record on a disk. The keys and values of an entry are those of its command. */
export type RecordFacts = DataFacts & {
  /** `data` is the record of a raw request. `lock`, `write` and `value` are those of a transaction. */
  record: 'data' | 'lock' | 'write' | 'value' | 'entry' | 'raft state' | 'apply state' | 'region' | 'store identity';
  family: string;
  /** The index of an entry, the last index of a Raft state, or the applied index of an apply state. */
  index?: number;
  /** The region of an entry. */
  region?: number;
  /** The printed start timestamp of a lock, a write or a value. */
  transaction?: string;
  /** The printed timestamp of a write, and what it does to the key. */
  at?: string;
  change?: 'put' | 'delete' | 'no change' | 'rollback';
};

/** An operation of a batch, with its description. With a `count`, it deletes that many entries, from `index` on. */
export type OperationFacts = RecordFacts & { verb: 'put' | 'delete'; text: string; count?: number };

export type EntryPosition = readonly [index: number, term: number];

/** The last entries of a log, and the last entry of its snapshot. */
export type LogFacts = { entries: readonly EntryPosition[]; snapshot?: EntryPosition };

/**
 * A call crosses the boundary between Raft and the code above it. `lead` and `follow` are changes of the role or the
 * term. The values are those of the command, or of the state in the snapshot.
 */
export type RaftNote = DataFacts & {
  call: 'start' | 'lead' | 'follow' | 'propose' | 'apply' | 'save' | 'restore';
  /** For `start`: a name that all members share, and the beginning of the types of Raft's messages and of its keys. */
  group?: string;
  prefix?: string;
  region?: number;
  /** The entry, or the last entry of the snapshot. */
  index?: number;
  term?: number;
  summary?: string;
  /** The whole command or state, unless it is long. */
  json?: string;
};

/** The test calls the solution. */
export type CallNote = {
  /** `propose "x"`. */
  what: string;
  /** Whether `what` is a sentence without its period, about something else than a call: `a batch reads 3 keys`. */
  isSentence?: boolean;
  /** Describes what the function gets from a fake, such as a ready. */
  input?: string;
  /** Identifies the call for `CheckSubject.call`. */
  name?: string;
  /** The name of the function. */
  method?: string;
  /** A `fake peer` has a fake Raft node, so the test sets its state. */
  actorKind?: 'node' | 'fake peer' | 'transaction';
  /** One call for several actors has a note for each of them. All but the first continue it. */
  continues?: boolean;
  request?: RequestFacts;
  /** The message that the test gives to a node, as if the actor `from` had sent it. */
  fake?: MessageFacts & { type: string; from: string };
};

/** What the solution does in a call. */
export type ResultNote = AnswerFacts & {
  /** `returns 3@2`. */
  what: string;
  /** `returns` and `throws` end the call. `answers` is about a command, and `calls` about a fake. */
  deed?: 'returns' | 'throws' | 'answers' | 'sends' | 'adds to the batch' | 'calls';
  /** Describes the object of the deed: `3@2`. Empty if there is nothing to tell. Without it, stories show `what`. */
  content?: string;
  /** For `answers`: the `name` of the call that has proposed the command, and the kind of answer. */
  name?: string;
  answer?: 'done' | 'unknown' | 'error';
  /** The name of the error in an answer, or else its message. For `throws`, the code and the message. */
  error?: string;
  batch?: readonly OperationFacts[];
  /** For `calls`: the function of the fake, and what it has returned or thrown. */
  method?: string;
  gave?: ResultNote;
};

export function returns(printed: PlainValue | undefined): ResultNote {
  return { what: `returns ${printed}`, deed: 'returns', content: String(printed) };
}

/** @param error `NotLeader: …` */
export function throws(error: string): ResultNote {
  return { what: `throws ${error}`, deed: 'throws', content: error, error, is: 'refusal' };
}

/** @param given describes the arguments: `to node 2` */
export function callsFake(method: string, { given, gave }: { given?: string; gave?: ResultNote } = {}): ResultNote {
  const content = given === undefined ? method : `${method} ${given}`;
  return { what: gave === undefined ? content : `${content} ${gave.what}`, deed: 'calls', content, method, gave };
}

/** A note may be given as its description alone. */
export function asNote<Note extends { what: string }>(note: string | Note): Note {
  return typeof note === 'string' ? ({ what: note } as Note) : note;
}

export function asMessageNote(note: string | MessageNote = ''): MessageNote {
  return typeof note === 'string' ? { summary: note } : note;
}

/** Describes a message without its type, sender and receiver: `term 3: entries 5..7 after 4@2, commit 4`. */
export function messageDetail({ summary = '', term, content }: Partial<MessageNote>): string {
  return term === undefined ? summary : `term ${term}${content ? `: ${content}` : ''}`;
}

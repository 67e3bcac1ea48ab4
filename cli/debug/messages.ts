import type { ReportEvent } from '#harness/report/report-data';
import type { ClientOperation, Verdict } from '#harness/scenario/verdict';
import type { RunVariation } from '#harness/scenario/context';
import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';

/**
 * What the debugger shows: a run of a graded test. The command writes it into the page, and the page sends it to the
 * worker.
 */
export interface DebuggedRun {
  readonly testId: string;
  readonly seed: number;
  /** How the run differs from that of the seed: the shrunk run of a replay file. */
  readonly variation: RunVariation;
  /** The folder of each part. */
  readonly folders: Readonly<Record<string, string>>;
  /** The student's code and the given code, by path. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * From the page to the worker. The worker keeps no branches: each question has the whole list of decisions, so the page
 * can go back, try something else, and compare. The answer has the number of the question. A new question ends the one
 * that is still running.
 */
export type ToDebugger = { readonly question: number } & Question;

export type Question =
  /** Comes first. Answer: `opened`. */
  | { readonly kind: 'open'; readonly run: DebuggedRun }
  /** The state after `step` events. Answer: `moment`. */
  | ({ readonly kind: 'show'; readonly step: number } & Place)
  /** Continues after `step` events until something has happened, or the run ends. Answer: `moment`. */
  | ({ readonly kind: 'until'; readonly step: number; readonly goal: Goal } & Place)
  /**
   * No timer of another store expires, and no client sends a request, until this store is a candidate or leader.
   * Answer: `moment` with the decisions about it.
   */
  | ({ readonly kind: 'election'; readonly step: number; readonly actor: string; readonly role: ElectedRole } & Place)
  /**
   * Searches for the smallest number of further decisions that lead to a violation. Answers: `working`, then
   * `searched`.
   */
  | {
      readonly kind: 'search';
      readonly step: number;
      readonly decisions: readonly DecisionAt[];
      readonly maxRuns: number;
    }
  /** Answer: `saved`. */
  | { readonly kind: 'save'; readonly decisions: readonly DecisionAt[] };

interface Place {
  readonly decisions: readonly DecisionAt[];
  /** The page has the trace of this many events already. The answer has the trace after them. 0: all of it. */
  readonly knownSteps: number;
}

export type ElectedRole = 'candidate' | 'leader';

export type Goal =
  /** Something happens to this actor: `store 2`. */
  | { readonly kind: 'actor'; readonly actor: string }
  /** A store becomes leader. */
  | { readonly kind: 'leader' }
  /** This message arrives, or is lost. */
  | { readonly kind: 'message'; readonly message: number }
  /** A client's operation ends. */
  | { readonly kind: 'answer' }
  /** A client is ready for its next request. */
  | { readonly kind: 'request' }
  /** A property is violated, or the test ends. */
  | { readonly kind: 'end' };

export type FromDebugger = { readonly question: number } & Answer;

export type Answer =
  | Opened
  | Moment
  /**
   * Sent several times per second until the answer is ready: the number of events that were repeated, or the number of
   * runs of a search.
   */
  | { readonly kind: 'working'; readonly done: number }
  | Searched
  | Saved
  | Refused;

/** The question has no answer: `message` says why, and what to do. */
export interface Refused {
  readonly kind: 'refused';
  readonly message: string;
}

export interface Opened {
  readonly kind: 'opened';
  /** The title of the test. */
  readonly title: string;
  /** The number of events of the run. */
  readonly steps: number;
  readonly end: End;
  /** Those that the replay file has. */
  readonly decisions: readonly DecisionAt[];
  /** Of the whole run. */
  readonly trace: readonly StepEvent[];
}

/** How a run ends. */
export interface End {
  readonly verdict: Verdict;
  /** The violated property: `election safety`. Empty if the run passed. */
  readonly property: string;
  readonly message: string;
  /** The client calls that violate it, if they are known. */
  readonly operations?: readonly ClientOperation[];
}

/** The state between two events. */
export interface Moment {
  readonly kind: 'moment';
  /** The number of events that have happened. */
  readonly step: number;
  /** Virtual microseconds since the start of the run. */
  readonly at: number;
  /** Of all events so far. At the end of the run, it is the one that `grade --replay` prints. */
  readonly traceHash: string;
  /** The trace after the events that the page knows. */
  readonly trace: readonly StepEvent[];
  /** What the student's code did in the last step. */
  readonly lines: readonly ActingLine[];
  /** What can happen next, the earliest first. It runs if nobody decides. */
  readonly pending: readonly PendingEvent[];
  readonly stores: readonly StoreState[];
  /**
   * The stores before the last event: mark the differences. Empty in an answer to `until` and `election`: ask for them
   * with `show`.
   */
  readonly before: readonly StoreState[];
  readonly links: readonly LinkState[];
  /** Offers that concern everything: heal. */
  readonly offers: readonly Offer[];
  /** Missing while the run has not ended. */
  readonly end?: End | undefined;
  /** All decisions of the run, if the worker made some of them. */
  readonly decisions?: readonly DecisionAt[];
}

/** An event of the trace. One step can have several, or none. 0: before the first event. */
export interface StepEvent extends ReportEvent {
  readonly step: number;
}

/**
 * The line of the student's code that sent a message, made a write, or opened or closed a reader:
 * `labs/lab2b/peer.ts:81`. Without a number: it tried to send the message with which the run ends.
 */
export interface ActingLine {
  readonly actor: string;
  /** As in the trace: a message has a number in the run, a write at its store. */
  readonly message?: number;
  readonly write?: number;
  readonly reader?: number;
  readonly line: string;
}

/** Something that a person can decide now. Send `decision` with the number of the next step. */
export interface Offer {
  readonly decision: Decision;
  /** The text of a button: `Deliver`, `Crash`. */
  readonly label: string;
  /** If it is impossible now: the reason, in one sentence. */
  readonly whyNot?: string;
}

export interface PendingEvent {
  /**
   * Names the event in decisions. Only the first event of each channel can be chosen: `store 1 → store 2`,
   * `store 2 timer`.
   */
  readonly id: string;
  /** `test`: a step of the test itself. It has no lane. */
  readonly kind: 'message' | 'disk' | 'timer' | 'test';
  /** The lane where it happens; for a message, the receiver. */
  readonly actor: string;
  /** The sender of a message. */
  readonly from?: string;
  /** The numbers of the messages that arrive together, as in the trace. */
  readonly messages?: readonly number[];
  /** `append request: entries 4..6 after 3@2, commit 3`. */
  readonly summary: string;
  /** When it happens if nobody decides. Virtual microseconds. */
  readonly at: number;
  /** How many events of the same channel wait behind it. */
  readonly behind: number;
  readonly offers: readonly Offer[];
}

export interface LinkState {
  readonly from: string;
  readonly to: string;
  readonly isCut: boolean;
  readonly offers: readonly Offer[];
}

export interface StoreState {
  /** `store 1`, `scheduler`. */
  readonly actor: string;
  readonly condition: 'running' | 'starting' | 'paused' | 'down';
  readonly offers: readonly Offer[];
  /** One per region; a plain Raft node has one, of region 0. */
  readonly peers: readonly PeerState[];
  readonly disk: readonly DiskRecord[];
  /** `vote 3 of term 2 is only in memory: the disk has vote 0 of term 2`. Empty if memory and disk agree. */
  readonly onlyInMemory: readonly string[];
  readonly keys: readonly KeyState[];
}

export interface PeerState {
  readonly region: number;
  /** Its key range, as printable text. An empty end: up to the last key. Missing for a plain Raft node. */
  readonly range?: { readonly start: string; readonly end: string };
  /** `role`, `term`, `vote`, `commit`, `applied`, `leader` and others, in the order in which they are shown. */
  readonly fields: Readonly<Record<string, string | number | boolean>>;
  readonly log: readonly LogEntry[];
}

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  /** `put x=1`. */
  readonly text: string;
  readonly isCommitted: boolean;
  /** Whether it survives a crash. */
  readonly isDurable: boolean;
}

export interface DiskRecord {
  /** The column family and the key: unique on a disk. */
  readonly id: string;
  /** `entry 6@3: put x=1`. */
  readonly text: string;
  /** `unsynced`: a crash may lose it. `deleted`: a crash may bring it back. `in flight`: the disk is writing it. */
  readonly state: 'durable' | 'unsynced' | 'deleted' | 'in flight';
}

/** A key of transactions. */
export interface KeyState {
  readonly key: string;
  /** `put by transaction 5, primary key "a", TTL 3000 ms`. Missing if it is not locked. */
  readonly lock?: string;
  /** The newest first. */
  readonly versions: readonly { readonly timestamp: string; readonly text: string }[];
}

export interface Searched {
  readonly kind: 'searched';
  readonly runs: number;
  /** The number of different runs among them. */
  readonly states: number;
  /** All runs with so many further decisions were tried. */
  readonly depth: number;
  /** The shortest way to a violation: the whole list of decisions, and the step at which the run ends. */
  readonly found?: { readonly decisions: readonly DecisionAt[]; readonly step: number; readonly end: End };
}

export interface Saved {
  readonly kind: 'saved';
  /** For `typekv grade PART --replay FILE`. */
  readonly replay: NamedFile;
  /** A test of the student's own, which fails until the code is correct. Missing if the run passes. */
  readonly test?: NamedFile;
}

export interface NamedFile {
  readonly name: string;
  readonly text: string;
}

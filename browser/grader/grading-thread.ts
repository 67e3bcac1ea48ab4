import type { GradeTask, TaskResult } from '#grader/worker/task';

import type { FromWorker, ToWorker } from '#browser/worker/messages';

/** A thread of the page, or of a frame. */
export interface WorkerThread extends Pick<Worker, 'postMessage' | 'terminate'> {
  onmessage: ((event: MessageEvent) => void) | null;
  onerror: ((event: ErrorEvent) => void) | null;
}

export interface RunOptions {
  /** Whether the code says where it is if it does not pause. This makes it slower. */
  readonly watchesLoops: boolean;
}

/** A thread that has said nothing yet is still loading its program. */
const LOADING_SECONDS_MAX = 30;

/** A thread that runs tasks of the grader, and the time for which it has been silent. */
export class GradingThread {
  hasLoaded = false;
  watchesLoops = false;
  silentSeconds = 0;
  private hasRun = false;

  constructor(
    private readonly thread: WorkerThread,
    receive: (message: FromWorker<TaskResult>) => void,
  ) {
    thread.onmessage = ({ data }: MessageEvent<FromWorker<TaskResult>>) => {
      this.hasLoaded = true;
      this.silentSeconds = 0;
      receive(data);
    };
    thread.onerror = ({ message }) => receive({ kind: 'broken', message });
  }

  /** A thread keeps the code that it has compiled, so its first task decides whether it watches loops. */
  canRun({ watchesLoops }: RunOptions): boolean {
    return !this.hasRun || watchesLoops === this.watchesLoops;
  }

  run(task: GradeTask, { watchesLoops }: RunOptions): void {
    if (watchesLoops && !this.hasRun) this.send({ kind: 'watch loops' });
    this.watchesLoops = watchesLoops;
    this.hasRun = true;
    this.silentSeconds = 0;
    this.send({ kind: 'task', task });
  }

  send(message: ToWorker<GradeTask>): void {
    this.thread.postMessage(message);
  }

  /** The caller counts its checks instead of time: a page in the background has few turns. */
  countSecond(): void {
    this.silentSeconds++;
  }

  /** A thread that is still loading has more time. */
  isSilentFor(seconds: number): boolean {
    return this.silentSeconds > (this.hasLoaded ? seconds : LOADING_SECONDS_MAX);
  }

  /** Messages that are still in flight are dropped. */
  terminate(): void {
    this.thread.onmessage = null;
    this.thread.onerror = null;
    this.thread.terminate();
  }
}

import type { WorkerThread } from '#browser/grader/grading-thread';

import { FRAME_SCRIPT } from './frame-script';

/**
 * The frame answers a message at once, however busy its workers are. After so many checks without an answer, its
 * process has ended.
 */
const UNANSWERED_MAX = 8;
const CHECK_MS = 1_000;

/**
 * A frame that has the workers. Browsers such as Chromium give it a process of its own, because of `sandbox`. If a
 * worker fills its memory, this process ends, and not that of the page.
 */
export class WorkerFrame {
  private readonly frame = document.createElement('iframe');
  private readonly loaded: Promise<void>;
  private readonly checks: ReturnType<typeof setInterval>;
  private unanswered = 0;

  /**
   * @param program of the workers, as text
   * @param lost called when the process of the frame has ended
   */
  constructor(
    program: string,
    private readonly lost: () => void,
  ) {
    this.frame.setAttribute('sandbox', 'allow-scripts');
    this.frame.srcdoc = `<script>${FRAME_SCRIPT}</script>`;
    this.frame.hidden = true;
    this.loaded = new Promise((resolve) => {
      this.frame.onload = () => {
        this.post(program);
        resolve();
      };
    });
    document.body.append(this.frame);
    addEventListener('message', this.answered);
    this.checks = setInterval(() => this.check(), CHECK_MS);
  }

  startWorker(): WorkerThread {
    const { port1, port2 } = new MessageChannel();
    void this.loaded.then(() => this.post('start', [port2]));
    const worker: WorkerThread = {
      onmessage: null,
      onerror: null,
      postMessage: (message: unknown) => port1.postMessage(message),
      terminate: () => port1.postMessage('terminate'),
    };
    port1.onmessage = (event) => worker.onmessage?.(event);
    return worker;
  }

  private post(message: string, ports: readonly MessagePort[] = []): void {
    // The frame has no origin that could be named.
    this.frame.contentWindow!.postMessage(message, '*', [...ports]);
  }

  private readonly answered = ({ source }: MessageEvent): void => {
    if (source === this.frame.contentWindow) this.unanswered = 0;
  };

  private check(): void {
    if (++this.unanswered > UNANSWERED_MAX) this.remove();
    else void this.loaded.then(() => this.post('ping'));
  }

  private remove(): void {
    clearInterval(this.checks);
    removeEventListener('message', this.answered);
    this.frame.remove();
    this.lost();
  }
}

import type { ReportEvent } from '#harness/report/report-data';

import type { Box } from './scene';

/** What has happened since the last frame. */
export interface Frame {
  /** Whether the run starts again with this frame. The page must then discard what it has shown. */
  readonly isFirst?: boolean;
  /** The virtual time, in microseconds. */
  readonly now: number;
  readonly events: readonly ReportEvent[];
  readonly presses: readonly Press[];
  readonly boxes: Readonly<Record<string, readonly Box[]>>;
  readonly tableTitle: string;
  /** What has happened so far, in words. */
  readonly outcome: string;
  /** Whether the run has paused itself to show its outcome. See `Stage.hold`. */
  readonly isHeld?: boolean;
  readonly buttons: readonly FrameButton[];
  /** Why the run has ended; `undefined` while it runs. */
  readonly end?: string | undefined;
}

/** A button that was pressed. */
export interface Press {
  /** The virtual time, in microseconds. */
  readonly at: number;
  readonly button: string;
  readonly actor: string | undefined;
  readonly label: string;
}

export interface FrameButton {
  readonly id: string;
  readonly label: string;
  readonly actor: string | undefined;
  readonly canPress: boolean;
  /** For a button that selects a recording: whether that recording is playing. */
  readonly isOn?: boolean;
}

/** A message from the page to the run of a figure. */
export type ToFigure =
  /** With `isScripted`, a live run presses the buttons of the scene's first recording by itself. */
  | { readonly kind: 'start'; readonly scene: string; readonly isScripted: boolean }
  | { readonly kind: 'press'; readonly button: string }
  /** The page has drawn the run up to the virtual time `now`. See `FigureClock`. */
  | { readonly kind: 'drawn'; readonly now: number }
  | { readonly kind: 'pause' }
  | { readonly kind: 'play' }
  /** Runs the next event, and pauses. */
  | { readonly kind: 'step' }
  /** Rewinds to an earlier moment, and discards the reader's later button presses. */
  | { readonly kind: 'back' }
  /** Sets the speed to `factor` times the scene's normal speed. */
  | { readonly kind: 'speed'; readonly factor: number };

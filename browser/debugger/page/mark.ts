import type { StepEvent } from '#cli/debug/messages';

/** A notable step of a run, to which the user can jump. */
export interface Mark {
  readonly step: number;
  readonly at: number;
  readonly actor: string;
  readonly text: string;
  /** The kind of step. `cause` marks a step that probably contains the mistake. */
  readonly kind: 'leader' | 'fault' | 'answer' | 'cause' | 'end';
}

export function causeAt({ step, at, actor }: StepEvent, text: string): Mark {
  return { step, at, actor, text, kind: 'cause' };
}

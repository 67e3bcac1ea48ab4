import type { StepEvent } from '#cli/debug/messages';

/** A step at which a reader wants to stop. */
export interface Mark {
  readonly step: number;
  readonly at: number;
  readonly actor: string;
  readonly text: string;
  /** `cause`: the mistake is probably here. */
  readonly kind: 'leader' | 'fault' | 'answer' | 'cause' | 'end';
}

export function causeAt({ step, at, actor }: StepEvent, text: string): Mark {
  return { step, at, actor, text, kind: 'cause' };
}
